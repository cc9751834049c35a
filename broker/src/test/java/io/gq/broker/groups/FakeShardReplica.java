package io.gq.broker.groups;

import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.PartitionStateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** An in-memory replica that commits each batch immediately. Single-threaded. */
final class FakeShardReplica implements ShardReplica {

    private final TreeMap<Long, Slice> batches = new TreeMap<>();
    private LongConsumer commitListener = offset -> {};
    private long term = PartitionStateMachine.NOT_LEADING;
    private long startOffset;
    private long endOffset;
    private boolean unreadable;
    private boolean isolated;
    private long cachedFromOffset = Long.MAX_VALUE;

    void cacheFrom(long offset) {
        cachedFromOffset = offset;
    }

    void changeTerm(long leaderTerm) {
        term = leaderTerm;
    }

    void failReads() {
        unreadable = true;
    }

    /** The replica still considers itself the leader but cannot reach a majority. */
    void isolate() {
        isolated = true;
    }

    @Override
    public TopicPartition name() {
        return new TopicPartition(CoordinatorTopic.NAME, 0);
    }

    @Override
    public boolean leadsReady() {
        return term != PartitionStateMachine.NOT_LEADING;
    }

    @Override
    public long logStartOffset() {
        return startOffset;
    }

    @Override
    public long highWatermark() {
        return endOffset;
    }

    @Override
    public Runnable onHighWatermark(LongConsumer listener) {
        commitListener = listener;
        return () -> commitListener = offset -> {};
    }

    @Override
    public boolean readsFromMemory(long offset) {
        return offset >= cachedFromOffset;
    }

    @Override
    public Slice read(long offset, int bytesMax) {
        if (unreadable) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "unreadable");
        }
        Slice batch = batches.floorEntry(offset).getValue();
        return new Slice(batch.batches().duplicate(), batch.nextOffset(), endOffset, startOffset);
    }

    @Override
    public CompletableFuture<Long> append(ByteBuffer batch) {
        long baseOffset = endOffset;
        batch.putLong(batch.position(), baseOffset);
        endOffset += RecordBatches.in(batch.duplicate()).iterator().next().recordsCount();
        batches.put(baseOffset, new Slice(batch, endOffset, endOffset, startOffset));
        commitListener.accept(endOffset);
        return CompletableFuture.completedFuture(baseOffset);
    }

    @Override
    public CompletableFuture<?> readBarrier(Duration timeout) {
        return isolated
                ? CompletableFuture.failedFuture(new BrokerException(ErrorCode.NO_QUORUM, "isolated"))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> trimTo(long offset) {
        startOffset = offset;
        return CompletableFuture.completedFuture(null);
    }
}
