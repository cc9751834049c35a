package io.gq.client.jobs;

/**
 * The jobs of a {@linkplain JobBatch batch} by state.
 *
 * @param open jobs that have not ended, including delayed ones; 0 in a completion job
 */
public record BatchCounts(String batch, long open, long completed, long dead, long cancelled) {

    public long total() {
        return open + completed + dead + cancelled;
    }
}
