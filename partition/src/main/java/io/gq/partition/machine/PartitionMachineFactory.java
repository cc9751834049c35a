package io.gq.partition.machine;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.core.store.StateStore;
import io.gq.partition.log.DiskFlusher;
import io.gq.partition.machine.config.PartitionConfig;
import java.nio.file.Path;

/**
 * Makes the partitions of one disk.
 *
 * @param flusher the disk's
 * @param store holds each checkpoint, under its group's id
 * @param checkpoints the broker's
 */
public record PartitionMachineFactory(
        StorageFiles files,
        DiskFlusher flusher,
        StateStore store,
        CheckpointScheduler checkpoints,
        PartitionMetrics metrics) {

    /**
     * A replica that is yet to be opened.
     *
     * @param directory holds the segments, and nothing else
     */
    public PartitionStateMachine create(
            GroupId group, Path directory, PartitionConfig config, ReplicaListener listener) {
        return new PartitionStateMachine(
                this, group, directory, config, listener, new PartitionTables(group, store, checkpoints));
    }
}
