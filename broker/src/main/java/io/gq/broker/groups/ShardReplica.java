package io.gq.broker.groups;

import io.gq.core.TopicPartition;
import io.gq.partition.log.Slice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The local replica of the partition that stores a coordinator shard. Thread-safe. */
interface ShardReplica {

    TopicPartition name();

    boolean leadsReady();

    long logStartOffset();

    long highWatermark();

    /** Calls the listener when records are committed, until the result is run. */
    Runnable onHighWatermark(LongConsumer listener);

    /** Whether {@link #read} would not wait for the disk. */
    boolean readsFromMemory(long offset);

    /** Reads committed batches, starting with the one that contains the offset. */
    Slice read(long offset, int bytesMax);

    /** Completes with the batch's base offset once it is committed. */
    CompletableFuture<Long> append(ByteBuffer batch);

    /** Completes once the high watermark covers everything acknowledged before the call. */
    CompletableFuture<?> readBarrier(Duration timeout);

    /** Deletes the records below the offset. */
    CompletableFuture<?> trimTo(long offset);
}
