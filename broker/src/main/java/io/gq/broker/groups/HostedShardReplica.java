package io.gq.broker.groups;

import io.gq.broker.host.HostedPartition;
import io.gq.core.TopicPartition;
import io.gq.partition.log.Slice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** A shard's replica on this broker's Raft server. */
record HostedShardReplica(HostedPartition partition) implements ShardReplica {

    @Override
    public TopicPartition name() {
        return partition.name();
    }

    @Override
    public boolean leadsReady() {
        return partition.leadsReady();
    }

    @Override
    public long logStartOffset() {
        return partition.view().logStartOffset();
    }

    @Override
    public long highWatermark() {
        return partition.view().highWatermark();
    }

    @Override
    public Runnable onHighWatermark(LongConsumer listener) {
        return partition.view().onHighWatermark(listener);
    }

    @Override
    public boolean readsFromMemory(long offset) {
        return partition.view().readsFromMemory(offset);
    }

    @Override
    public Slice read(long offset, int bytesMax) {
        return partition.view().read(offset, bytesMax);
    }

    @Override
    public CompletableFuture<Long> append(ByteBuffer batch) {
        return partition.appender().appendInternal(batch).thenApply(appended -> appended.baseOffset());
    }

    @Override
    public CompletableFuture<?> readBarrier(Duration timeout) {
        return partition.group().readBarrier(timeout);
    }

    @Override
    public CompletableFuture<?> trimTo(long offset) {
        return partition.trimTo(offset);
    }
}
