package io.gq.partition.machine;

import io.gq.core.record.RecordBatch;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.machine.config.CompactionPolicy;
import java.io.IOException;
import java.util.OptionalLong;

/** Connects a replica's cleaner to its applied and durable state. */
record ReplicaCleaning(PartitionStateMachine machine, DurableState durable) implements LogCleaner.Replica {

    @Override
    public long cleanTo() {
        return machine.cleanTo();
    }

    @Override
    public OptionalLong tombstoneRetentionMs() {
        CompactionPolicy policy = machine.config().compaction();
        return policy == null ? OptionalLong.empty() : policy.tombstoneRetentionMs();
    }

    @Override
    public boolean isAborted(RecordBatch batch) {
        return machine.transactions().isAborted(batch);
    }

    @Override
    public void checkpointAfter(LogCleaner.Change change) throws IOException {
        durable.checkpointAfter(change);
    }
}
