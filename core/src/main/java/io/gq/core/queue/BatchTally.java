package io.gq.core.queue;

/**
 * What one or more partitions know about a batch of jobs.
 *
 * @param open jobs that have not ended, including delayed ones and dead ones whose letter is still being written
 * @param waiting completion jobs that wait for the batch
 * @param changes grows whenever a queue counts a job differently, so equal tallies show that nothing happened between them
 * @param endedMs the wall time at which a job last ended, or 0
 */
public record BatchTally(
        long open, long completed, long dead, long cancelled, long waiting, long changes, long endedMs) {

    public static final BatchTally NONE = new BatchTally(0, 0, 0, 0, 0, 0, 0);

    public BatchTally plus(BatchTally other) {
        return new BatchTally(
                open + other.open,
                completed + other.completed,
                dead + other.dead,
                cancelled + other.cancelled,
                waiting + other.waiting,
                changes + other.changes,
                Math.max(endedMs, other.endedMs));
    }

    public BatchResult result(String batch) {
        return new BatchResult(batch, completed, dead, cancelled);
    }
}
