package io.gq.broker.groups;

import io.gq.coordinator.ShardLog;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.Slice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one shard, in the replica of a partition that is open here. Hands each committed record on, in order, on one thread at a
 * time. Safe for use by many threads.
 */
final class PartitionLog implements ShardLog {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionLog.class);
    private static final int READ_BYTES = 1 << 20;
    private static final int ROUND_RECORDS_MAX = 64;

    /** Takes records in their order. */
    interface Reader {
        void apply(long offset, ByteBuffer value);
    }

    private record Waiter(long end, CompletableFuture<Void> reached) {}

    private final ShardReplica replica;
    private final Executor rounds;
    private final Executor executor;
    private final InstantSource clock;
    private final Duration barrierTimeout;
    private final AtomicInteger asked = new AtomicInteger();
    private final List<Waiter> waiters = new ArrayList<>(); // guarded by itself
    private volatile long next;
    private volatile boolean over;
    /** A newer version wrote a record: this replica neither leads groups nor reads on. */
    private volatile boolean failed;

    private Reader reader = (offset, value) -> {};
    private Runnable unsubscribe = () -> {};

    /**
     * @param rounds reads a few records that were just written
     * @param executor reads all others, and may wait for a disk
     */
    PartitionLog(
            ShardReplica replica, Executor rounds, Executor executor, InstantSource clock, Duration barrierTimeout) {
        this.replica = replica;
        this.rounds = rounds;
        this.executor = executor;
        this.clock = clock;
        this.barrierTimeout = barrierTimeout;
    }

    /** From the first record that is kept. */
    void start(Reader records) {
        reader = records;
        next = replica.logStartOffset();
        unsubscribe = replica.onHighWatermark(offset -> readSoon());
        readSoon();
    }

    void stop() {
        over = true;
        unsubscribe.run();
        failWaiters();
    }

    /** Records were missed: what was read is of no use any more. */
    boolean over() {
        return over;
    }

    private void readSoon() {
        if (asked.getAndIncrement() == 0) {
            (isShortRead() ? rounds : executor).execute(this::read);
        }
    }

    private boolean isShortRead() {
        try {
            return replica.highWatermark() - next <= ROUND_RECORDS_MAX && replica.readsFromMemory(next);
        } catch (RuntimeException e) {
            return false; // the read reports it
        }
    }

    private void read() {
        int seen;
        do {
            seen = asked.get();
            try {
                readAll();
            } catch (UnsupportedVersionException e) {
                LOG.error("cannot continue reading coordinator log partition={} offset={}", replica.name(), next, e);
                failed = true;
                failWaiters();
            } catch (RuntimeException e) {
                // trimmed or closed meanwhile, or a disk in trouble
                LOG.warn("reloading coordinator log partition={} offset={}", replica.name(), next, e);
                over = true;
                failWaiters();
            }
        } while (!asked.compareAndSet(seen, 0));
    }

    private void readAll() {
        while (!over && !failed && next < replica.highWatermark()) {
            if (next < replica.logStartOffset()) {
                over = true; // this replica was copied from another one meanwhile
                return;
            }
            Slice slice = replica.read(next, READ_BYTES);
            for (RecordBatch batch : RecordBatches.in(slice.batches())) {
                for (Record record : batch.records()) {
                    ByteBuffer value = record.value();
                    if (record.offset() >= next && value != null) {
                        reader.apply(record.offset(), value);
                        next = record.offset() + 1;
                    }
                }
            }
            next = Math.max(next, slice.nextOffset());
            wakeWaiters();
        }
    }

    @Override
    public CompletableFuture<Long> append(List<ByteBuffer> records) {
        RecordBatchBuilder batch = new RecordBatchBuilder(
                Compression.NONE,
                records.stream().mapToInt(ByteBuffer::remaining).sum() + 64 * records.size());
        long now = clock.millis();
        records.forEach(record -> batch.append(now, null, record, List.of()));
        return replica.append(batch.build());
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return replica.readBarrier(barrierTimeout).thenCompose(done -> reached(replica.highWatermark()));
    }

    /** Completes when all that this replica has applied by now was handed on. */
    CompletableFuture<Void> readApplied() {
        return reached(replica.highWatermark());
    }

    /** Completes when every record before the offset was handed on. */
    private CompletableFuture<Void> reached(long end) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        synchronized (waiters) {
            waiters.add(new Waiter(end, reached));
        }
        wakeWaiters();
        if (over || failed) {
            failWaiters();
        }
        return reached;
    }

    private void wakeWaiters() {
        List<Waiter> due;
        synchronized (waiters) {
            due = waiters.stream().filter(waiter -> waiter.end() <= next).toList();
            waiters.removeAll(due);
        }
        due.forEach(waiter -> waiter.reached().complete(null));
    }

    private void failWaiters() {
        BrokerException why = new BrokerException(
                ErrorCode.NOT_LEADER, "This broker no longer serves coordinator shard " + replica.name() + ".");
        List<Waiter> left;
        synchronized (waiters) {
            left = List.copyOf(waiters);
            waiters.clear();
        }
        left.forEach(waiter -> waiter.reached().completeExceptionally(why));
    }

    @Override
    public void trim(long offset) {
        CompletableFuture<?> unused = replica.trimTo(offset).exceptionally(failure -> {
            LOG.info(
                    "coordinator log not trimmed, the next snapshot does partition={} cause={}",
                    replica.name(),
                    failure.toString());
            return null;
        });
    }
}
