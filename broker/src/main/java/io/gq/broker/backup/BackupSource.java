package io.gq.broker.backup;

import io.gq.controller.image.ClusterImage;
import io.gq.core.GroupId;
import io.gq.core.service.GroupService;
import io.gq.partition.machine.PartitionExport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What a backup reads on one broker. Every result completes within a timeout. Thread-safe. */
interface BackupSource {

    /** A Raft group in the term in which this broker led it when the session began. */
    interface Led {
        GroupId id();

        /** Fails unless a majority confirms that this broker still leads the group in that term. */
        CompletableFuture<Void> confirm();
    }

    interface Partition extends Led {

        /**
         * Does the slow part of {@link #export} ahead of the pause. Fails if the partition cannot be exported yet.
         *
         * @param copyBytesMax how much of its changed rows the export may have to copy
         */
        CompletableFuture<?> prepare(long copyBytesMax);

        PartitionExport export();
    }

    /** A coordinator shard that has already started to deliver the markers that earlier leaders left. */
    interface Shard extends Led {
        Map<String, List<GroupService.Offset>> offsets();
    }

    /** This broker's metadata, which may lag. */
    ClusterImage image();

    /** Metadata that hold every change made before the call. */
    CompletableFuture<ClusterImage> latestImage();

    /** The settings of a topic that overrides none. */
    Map<String, String> topicDefaults();

    List<Partition> partitions();

    List<Shard> shards();

    CompletableFuture<?> recordBackup(long timeMs);
}
