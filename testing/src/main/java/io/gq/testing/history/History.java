package io.gq.testing.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that was done and seen. Each list is in the order of its events per process, reader or source.
 *
 * @param queue null where there was none
 * @param delays null where there were none
 * @param jobs null where there were none
 * @param transactions null if there were none
 * @param compaction null if there was no compacted topic
 */
public record History(
        List<Append> appends,
        List<Read> reads,
        List<EndRead> ends,
        List<LogDump> dumps,
        List<GroupStep> groupSteps,
        @Nullable QueueHistory queue,
        @Nullable DelayHistory delays,
        @Nullable JobHistory jobs,
        @Nullable TransactionHistory transactions,
        @Nullable CompactionHistory compaction) {
    public History {
        appends = List.copyOf(appends);
        reads = List.copyOf(reads);
        ends = List.copyOf(ends);
        dumps = List.copyOf(dumps);
        groupSteps = List.copyOf(groupSteps);
    }

    /** Without a consumer group and a queue. */
    public History(List<Append> appends, List<Read> reads, List<EndRead> ends, List<LogDump> dumps) {
        this(appends, reads, ends, dumps, List.of(), null, null, null, null, null);
    }

    /** With what a queue over the same topic did. */
    public History with(QueueHistory other) {
        return new History(appends, reads, ends, dumps, groupSteps, other, delays, jobs, transactions, compaction);
    }

    /** With what became of delayed records. */
    public History with(DelayHistory other) {
        return new History(appends, reads, ends, dumps, groupSteps, queue, other, jobs, transactions, compaction);
    }

    /** With what became of jobs. */
    public History with(JobHistory other) {
        return new History(appends, reads, ends, dumps, groupSteps, queue, delays, other, transactions, compaction);
    }

    /** Adds the history of transactions. */
    public History with(TransactionHistory other) {
        return new History(appends, reads, ends, dumps, groupSteps, queue, delays, jobs, other, compaction);
    }

    /** Adds the history of a compacted topic. */
    public History with(CompactionHistory other) {
        return new History(appends, reads, ends, dumps, groupSteps, queue, delays, jobs, transactions, other);
    }
}
