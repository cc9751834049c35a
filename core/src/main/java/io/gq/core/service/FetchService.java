package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.core.io.FileRange;
import io.gq.core.time.Scheduler;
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

    /**
     * Lets a reader omit an idle partition from its fetches. Until the watch is cancelled, it calls {@code changed} when the partition's end,
     * its leadership or the caller's permissions may have changed, which includes a change since the reader's last fetch.
     *
     * @param changed runs on any thread, also during this call, and must neither block nor take a lock
     */
    default Scheduler.Cancellable watch(Principal principal, IdlePartition partition, Runnable changed) {
        changed.run();
        return () -> {};
    }

    /** A partition that a fetch at {@link ReadLevel#LEADER} has read to its end, with the offsets that it reported. */
    record IdlePartition(
            TopicSpec topic,
            int partition,
            long highWatermark,
            long lastStableOffset,
            @Nullable Locality locality) {}

    CompletableFuture<List<Listed>> listOffsets(Principal principal, List<OffsetQuery> queries, ReadLevel level);

    /**
     * @param bytesMax over all partitions; one batch is returned where there is one, however large
     * @param locality of a consumer at {@link ReadLevel#LEADER} that accepts redirects; otherwise null
     * @param loan lets the service return batches in pooled memory. The caller closes it after the fetch has completed, failed or been
     *     cancelled. If null, the batches are on the heap
     * @param interrupt ends the wait when it completes, but not a read in progress. The result may then not be {@linkplain #isSatisfiedBy enough}
     * @param acceptsFiles whether batches may be returned as a {@linkplain Fetched#file range of a file}, which the loan keeps open.
     *     Such a range ignores {@link PartitionQuery#recordsMax}
     */
    record FetchQuery(
            List<PartitionQuery> partitions,
            Duration waitMax,
            int bytesMin,
            int bytesMax,
            ReadLevel level,
            Isolation isolation,
            @Nullable Locality locality,
            @Nullable BufferLoan loan,
            @Nullable CompletableFuture<?> interrupt,
            boolean acceptsFiles) {
        public FetchQuery {
            partitions = List.copyOf(partitions);
        }

        /** Reads to the heap, and is not interrupted. */
        public FetchQuery(
                List<PartitionQuery> partitions,
                Duration waitMax,
                int bytesMin,
                int bytesMax,
                ReadLevel level,
                Isolation isolation,
                @Nullable Locality locality) {
            this(partitions, waitMax, bytesMin, bytesMax, level, isolation, locality, null, null, false);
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

        /** Returns whether this result ends the wait. New records cannot enlarge a read that has stopped at a limit, so that does too. */
        public boolean isSatisfiedBy(List<Fetched> results) {
            long bytes = 0;
            for (Fetched one : results) {
                boolean backlog = one.bytes() > 0 && one.nextOffset() < one.endOffset(isolation);
                if (backlog || one.error() != null || one.preferredReplica() != null) {
                    return true;
                }
                bytes += one.bytes();
            }
            return bytes >= Math.max(1, bytesMin);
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
     * @param file holds the batches instead of the buffer. None of them is empty or a control batch
     */
    record Fetched(
            ByteBuffer batches,
            long highWatermark,
            long lastStableOffset,
            long logStartOffset,
            long nextOffset,
            @Nullable BrokerException error,
            @Nullable NodeId preferredReplica,
            boolean endsInAbort,
            @Nullable FileRange file) {

        /** For batches in memory. */
        public Fetched(
                ByteBuffer batches,
                long highWatermark,
                long lastStableOffset,
                long logStartOffset,
                long nextOffset,
                @Nullable BrokerException error,
                @Nullable NodeId preferredReplica,
                boolean endsInAbort) {
            this(
                    batches,
                    highWatermark,
                    lastStableOffset,
                    logStartOffset,
                    nextOffset,
                    error,
                    preferredReplica,
                    endsInAbort,
                    null);
        }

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

        /** Returns the size of the batches, wherever they are. */
        public int bytes() {
            return file == null ? batches.remaining() : file.bytes();
        }

        /** Returns the offset at which the partition ends for a reader. */
        public long endOffset(Isolation isolation) {
            return isolation == Isolation.READ_COMMITTED ? lastStableOffset : highWatermark;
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
