package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.ListOffsetsPartition;
import io.gq.proto.v1.ListOffsetsRequest;
import io.gq.proto.v1.ListedOffset;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TransactionIsolation;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/** Reads one partition forward, from any replica that its read level allows. Failures are {@link CallFailure}s. */
public final class LogReader {

    private static final int BYTES_MAX = 1 << 20;

    private final Router router;
    private final TopicPartition partition;
    private final ReadLevel level;
    private final TransactionIsolation isolation;
    private long position;
    private long highWatermark;
    private int bytesMax = BYTES_MAX;

    public LogReader(Router router, TopicPartition partition, ReadLevel level, TransactionIsolation isolation) {
        this.router = router;
        this.partition = partition;
        this.level = level;
        this.isolation = isolation;
    }

    /** A reader with a consumer's default settings, at offset 0. */
    public LogReader(Router router, TopicPartition partition) {
        this(
                router,
                partition,
                ReadLevel.READ_LEVEL_COMMITTED,
                TransactionIsolation.TRANSACTION_ISOLATION_READ_COMMITTED);
    }

    /** The offset of the next fetch. */
    public long position() {
        return position;
    }

    /** The highest that a response has reported. */
    public long highWatermark() {
        return highWatermark;
    }

    /** @param offset at most a high watermark that the partition has had */
    public LogReader seek(long offset) {
        position = offset;
        return this;
    }

    public LogReader bytesMax(int bytes) {
        bytesMax = bytes;
        return this;
    }

    /** Fetches the next records, with retries. The result is empty if none arrive within the wait. */
    public List<StoredRecord> poll(Duration wait) {
        return atReplica(node -> fetch(node, wait));
    }

    /** Like {@link #poll}, but the result is also empty after a temporary failure. */
    public List<StoredRecord> tryPoll(Duration wait) {
        try {
            return poll(wait);
        } catch (CallFailure e) {
            e.expect();
            return List.of();
        }
    }

    /** Fetches the next records from this broker, in one attempt. */
    public List<StoredRecord> fetch(int node, Duration wait) {
        FetchRequest request = FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder()
                        .setTopic(Topic.ref(partition))
                        .setPartition(partition.partition())
                        .setOffset(position)
                        .setMaxBytes(bytesMax)
                        .setHighWatermarkSeen(Math.max(position, highWatermark)))
                .setMaxWaitMs((int) wait.toMillis())
                .setMinBytes(1)
                .setMaxBytes(bytesMax)
                .setReadLevel(level)
                .setIsolation(isolation)
                .build();
        FetchedPartition fetched = router.call(node, BrokerGrpc.getFetchMethod(), request, Router.ATTEMPT.plus(wait))
                .getPartitions(0);
        CallFailure.throwIfSet(fetched.getError());
        require(
                fetched.getHighWatermark() >= highWatermark && fetched.getNextOffset() >= position,
                "Broker %s served %s up to %s with high watermark %s to a reader at %s that had seen %s.",
                node,
                partition,
                fetched.getNextOffset(),
                fetched.getHighWatermark(),
                position,
                highWatermark);
        List<StoredRecord> records = StoredRecord.in(fetched.getBatches(), position, Long.MAX_VALUE);
        position = fetched.getNextOffset();
        highWatermark = Math.max(highWatermark, fetched.getHighWatermark());
        return records;
    }

    /** The last stable offset or the high watermark, depending on the isolation. */
    public long endOffset() {
        return listOffset(ListOffsetsPartition.newBuilder().setLatest(true));
    }

    public long startOffset() {
        return listOffset(ListOffsetsPartition.newBuilder().setEarliest(true));
    }

    /** The offset of the first record at or after the timestamp, or else the end offset. */
    public long offsetAt(long timestampMs) {
        return listOffset(ListOffsetsPartition.newBuilder().setTimestampMs(timestampMs));
    }

    private long listOffset(ListOffsetsPartition.Builder query) {
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .addPartitions(query.setTopic(Topic.ref(partition)).setPartition(partition.partition()))
                .setReadLevel(level)
                .setIsolation(isolation)
                .build();
        return atReplica(node -> {
            ListedOffset listed = router.call(node, BrokerGrpc.getListOffsetsMethod(), request)
                    .getPartitions(0);
            CallFailure.throwIfSet(listed.getError());
            return listed.getOffset();
        });
    }

    private <T> T atReplica(IntFunction<T> attempt) {
        if (level == ReadLevel.READ_LEVEL_LEADER) {
            return router.atLeader(partition, attempt);
        }
        return router.retry(() -> {
            try {
                return attempt.apply(Draw.oneOf(router.stage().random(), router.replicas(partition)));
            } catch (CallFailure e) {
                router.invalidate(partition);
                throw e;
            }
        });
    }
}
