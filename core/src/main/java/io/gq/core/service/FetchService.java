package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads from partitions this node holds a replica of. Safe for use by many threads. */
public interface FetchService {

    /** No fetch asks for more, and none is answered with more than one batch above it: clients take answers of 64 MB. */
    int ANSWER_BYTES_MAX = 60 << 20;

    /** Long poll over several partitions. Never completes exceptionally: each partition carries its own error. */
    CompletableFuture<List<Fetched>> fetch(Principal principal, FetchQuery query);

    CompletableFuture<List<Listed>> listOffsets(Principal principal, List<OffsetQuery> queries, ReadLevel level);

    /**
     * @param bytesMax over all partitions; one batch is returned where there is one, however large
     * @param locality of a consumer at {@link ReadLevel#LEADER} that accepts redirects; otherwise null
     */
    record FetchQuery(
            List<PartitionQuery> partitions,
            Duration waitMax,
            int bytesMin,
            int bytesMax,
            ReadLevel level,
            Isolation isolation,
            @Nullable Locality locality) {
        public FetchQuery {
            partitions = List.copyOf(partitions);
        }

        /** For a consumer that chooses its replica itself. */
        public FetchQuery(
                List<PartitionQuery> partitions,
                Duration waitMax,
                int bytesMin,
                int bytesMax,
                ReadLevel level,
                Isolation isolation) {
            this(partitions, waitMax, bytesMin, bytesMax, level, isolation, null);
        }

        /** Reads at {@link Isolation#READ_COMMITTED}. */
        public FetchQuery(
                List<PartitionQuery> partitions, Duration waitMax, int bytesMin, int bytesMax, ReadLevel level) {
            this(partitions, waitMax, bytesMin, bytesMax, level, Isolation.READ_COMMITTED);
        }
    }

    /**
     * Where a consumer runs. A leader in another rack may redirect it to a follower in its own, which serves it while it is in sync.
     *
     * @param rack not empty
     * @param listener through which the consumer reaches brokers
     */
    record Locality(String rack, String listener) {}

    /** @param recordsMax 0: no limit */
    record PartitionQuery(
            TopicSpec topic, int partition, long offset, int bytesMax, int recordsMax, long highWatermarkSeen) {}

    /**
     * @param batches whole record batches, end to end; read-only. Transaction markers are replaced by empty batches.
     * @param lastStableOffset the first offset of the oldest open transaction, or the high watermark if none is open
     * @param nextOffset where to go on
     * @param preferredReplica the follower from which a consumer with a {@link Locality} should continue; there are no batches then
     * @param endsInAbort whether the last offset of the batches is the marker of an aborted transaction
     */
    record Fetched(
            ByteBuffer batches,
            long highWatermark,
            long lastStableOffset,
            long logStartOffset,
            long nextOffset,
            @Nullable BrokerException error,
            @Nullable NodeId preferredReplica,
            boolean endsInAbort) {

        /** For batches that do not end in an aborted transaction. */
        public Fetched(
                ByteBuffer batches,
                long highWatermark,
                long lastStableOffset,
                long logStartOffset,
                long nextOffset,
                @Nullable BrokerException error,
                @Nullable NodeId preferredReplica) {
            this(batches, highWatermark, lastStableOffset, logStartOffset, nextOffset, error, preferredReplica, false);
        }

        /** Without a redirect. */
        public Fetched(
                ByteBuffer batches,
                long highWatermark,
                long lastStableOffset,
                long logStartOffset,
                long nextOffset,
                @Nullable BrokerException error) {
            this(batches, highWatermark, lastStableOffset, logStartOffset, nextOffset, error, null);
        }

        /** For a partition without open transactions. */
        public Fetched(
                ByteBuffer batches,
                long highWatermark,
                long logStartOffset,
                long nextOffset,
                @Nullable BrokerException error) {
            this(batches, highWatermark, highWatermark, logStartOffset, nextOffset, error);
        }
    }

    /** Which offset is asked for. */
    sealed interface At {
        record Earliest() implements At {}

        record Latest() implements At {}

        record Timestamp(long timestampMs) implements At {}

        /** The first record with the largest timestamp. */
        record MaxTimestamp() implements At {}

        /** The first record that a later term than this one wrote, or else the end. */
        record TermEnd(int term) implements At {}

        /** The first offset on the brokers' disks. */
        record EarliestLocal() implements At {}

        /** The last offset in the object store, or -1 if it has no retained record. */
        record LatestTiered() implements At {}

        /** The first offset that is not uploaded yet, or -1 if the topic is not tiered. */
        record EarliestPendingUpload() implements At {}
    }

    /** @param isolation at {@link Isolation#READ_COMMITTED}, the partition ends at its last stable offset */
    record OffsetQuery(TopicSpec topic, int partition, At at, Isolation isolation) {

        /** Looks up to the high watermark. */
        public OffsetQuery(TopicSpec topic, int partition, At at) {
            this(topic, partition, at, Isolation.READ_UNCOMMITTED);
        }
    }

    /** @param timestampMs of the record found by timestamp, else -1 */
    record Listed(
            long offset,
            long timestampMs,
            long term,
            @Nullable BrokerException error) {}
}
