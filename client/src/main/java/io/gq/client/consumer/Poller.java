package io.gq.client.consumer;

import io.gq.client.GqException;
import io.gq.client.internal.Errors;
import io.gq.core.BrokerException;
import io.gq.core.record.Record;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns fetched chunks into the records of a poll, and advances the positions. Only {@link #wakeup}, {@link #close} and
 * {@link #closed} may be called from other threads.
 */
final class Poller {

    private final Fetcher fetcher;
    private final Subscription subscription;
    private final LongSupplier nanoTime;
    private volatile boolean closed;
    private volatile boolean wokenUp;
    private @Nullable Chunk current;

    Poller(Fetcher fetcher, Subscription subscription, LongSupplier nanoTime) {
        this.fetcher = fetcher;
        this.subscription = subscription;
        this.nanoTime = nanoTime;
    }

    List<ConsumedRecord> poll(Duration timeout, int wanted) {
        List<ConsumedRecord> records = new ArrayList<>();
        long deadline = now() + timeout.toNanos();
        followGroup();
        try {
            while (records.size() < wanted && !closed) {
                Chunk chunk = current;
                if (chunk != null && fetcher.paused(chunk)) {
                    fetcher.putBack(chunk);
                    chunk = null;
                    current = null;
                }
                if (chunk == null) {
                    chunk = fetcher.take(records.isEmpty() ? deadline - now() : 0);
                    if (chunk == null
                            && records.isEmpty()
                            && subscription.active()
                            && !wokenUp
                            && now() - deadline < 0) {
                        followGroup(); // the assignment may have changed
                        continue;
                    }
                    if (chunk == null) {
                        break;
                    }
                    current = chunk;
                }
                read(chunk, records, wanted);
            }
        } catch (GqException e) {
            if (records.isEmpty()) {
                throw e;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        wokenUp = false;
        return records;
    }

    private void followGroup() {
        if (subscription.active() && !closed) {
            subscription.joined().follow();
        }
    }

    private void read(Chunk chunk, List<ConsumedRecord> records, int wanted) {
        PartitionFetch partition = chunk.partition;
        if (fetcher.stale(chunk)) {
            current = null;
            return;
        }
        try {
            while (records.size() < wanted) {
                Record record = chunk.next(partition.position);
                if (record == null) {
                    current = null;
                    fetcher.finished(chunk);
                    return;
                }
                partition.position = record.offset() + 1;
                records.add(new ConsumedRecord(chunk.topicPartition(), record));
            }
        } catch (BrokerException e) {
            current = null;
            fetcher.damaged(chunk, Errors.fromCall("batch of " + chunk.topicPartition(), e));
        }
    }

    void wakeup() {
        wokenUp = true;
        fetcher.interrupt();
    }

    void close() {
        closed = true;
    }

    boolean closed() {
        return closed;
    }

    private long now() {
        return nanoTime.getAsLong();
    }
}
