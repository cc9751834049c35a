package io.gq.client.consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.gq.client.internal.Backoff;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.LoopPoll;
import io.gq.client.internal.LoopThread;
import io.gq.core.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the records that a consumer polls to an application's handler, several at a time. Records that have to keep their order wait for one
 * another in a lane; a lane whose record failed tries it again, while the others go on.
 */
final class HandlerRun implements Progress {

    private static final Logger LOG = LoggerFactory.getLogger(HandlerRun.class);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    private final ClientRuntime runtime;
    private final Fetcher fetcher;
    private final RecordHandler handler;
    private final HandlerOrder order;
    private final int recordsAhead;
    private final ExecutorService threads;

    @GuardedBy("this")
    private final Map<TopicPartition, PartitionWork> partitions = new HashMap<>();

    @GuardedBy("this")
    private final Map<Object, Lane> lanes = new HashMap<>();

    @GuardedBy("this")
    private int running;

    @GuardedBy("this")
    private boolean draining;

    /** An error rather than an exception: the application cannot go on. */
    @GuardedBy("this")
    private @Nullable Error broken;

    @GuardedBy("this")
    private boolean ended;

    /** Records that are handled one after the other. */
    private static final class Lane {
        final Object key;
        final PartitionWork work;
        final Deque<PartitionWork.Item> waiting = new ArrayDeque<>();
        final Backoff backoff;

        Lane(Object key, PartitionWork work, Backoff backoff) {
            this.key = key;
            this.work = work;
            this.backoff = backoff;
        }
    }

    private record KeyOf(TopicPartition topicPartition, ByteBuffer key) {}

    /**
     * @param finished what was finished before
     * @param recordsAhead so many records of a partition are taken before its first one is finished, and as many as a poll brings
     */
    HandlerRun(
            ClientRuntime runtime,
            Fetcher fetcher,
            RecordHandler handler,
            GroupConfig config,
            Map<TopicPartition, Long> finished,
            int recordsAhead) {
        this.runtime = runtime;
        this.fetcher = fetcher;
        this.handler = handler;
        this.order = config.order();
        this.recordsAhead = recordsAhead;
        this.threads = LoopThread.callbacks(
                config.concurrency(), runtime.outside().threads().named("gq-handler"));
        finished.forEach((tp, offset) -> partitions.put(tp, new PartitionWork(offset)));
    }

    /** Until it is drained or the consumer is closed. */
    void run(Consumer consumer) {
        try {
            while (!draining() && !consumer.closed() && !Thread.currentThread().isInterrupted()) {
                dispatch(LoopPoll.emptyOnStorageError(() -> consumer.poll(POLL)));
            }
            awaitHandlers();
            if (!consumer.closed() && !Thread.currentThread().isInterrupted()) {
                consumer.commit();
            }
        } finally {
            end();
        }
        throwIfBroken();
    }

    private synchronized boolean draining() {
        return draining;
    }

    private synchronized void dispatch(List<ConsumedRecord> records) {
        Set<TopicPartition> polled = new HashSet<>();
        for (ConsumedRecord record : records) {
            TopicPartition tp = record.topicPartition();
            polled.add(tp);
            PartitionWork work = partitions.computeIfAbsent(tp, added -> new PartitionWork(-1));
            PartitionWork.Item item = work.add(record);
            Object key = laneOf(record);
            Lane lane = lanes.get(key);
            if (lane == null || lane.work != work) {
                Lane opened = new Lane(key, work, new Backoff(runtime.outside().random(), RETRY, RETRY_MAX));
                lanes.put(key, opened);
                opened.waiting.add(item);
                begin(opened);
            } else {
                lane.waiting.add(item);
            }
        }
        for (TopicPartition tp : polled) {
            PartitionWork work = partitions.get(tp);
            if (work != null && work.size() >= recordsAhead) {
                fetcher.hold(tp, true);
            }
        }
    }

    private Object laneOf(ConsumedRecord record) {
        if (order == HandlerOrder.PARTITION) {
            return record.topicPartition();
        }
        ByteBuffer key = record.key();
        return key == null ? new Object() : new KeyOf(record.topicPartition(), key);
    }

    private synchronized void begin(Lane lane) {
        if (draining || lane.work.givenUp()) {
            lanes.remove(lane.key, lane);
        } else {
            threads.execute(() -> handle(lane));
        }
    }

    private void handle(Lane lane) {
        PartitionWork.Item item;
        synchronized (this) {
            if (draining || lane.work.givenUp()) {
                lanes.remove(lane.key, lane);
                return;
            }
            item = lane.waiting.getFirst();
            lane.work.begun();
            running++;
        }
        boolean done = false;
        try {
            handler.handle(item.record);
            done = true;
        } catch (Exception e) {
            LOG.warn(
                    "handler failed, the record will be retried partition={} offset={} tries={}",
                    item.record.topicPartition(),
                    item.record.offset(),
                    lane.backoff.failures() + 1,
                    e);
        } catch (Error e) {
            stopFor(e);
        } finally {
            ended(lane, item, done);
        }
    }

    private synchronized void stopFor(Error error) {
        broken = error;
        draining = true;
        fetcher.interrupt();
    }

    private void ended(Lane lane, PartitionWork.Item item, boolean done) {
        boolean over;
        synchronized (this) {
            running--;
            lane.work.ended(item, done);
            over = lane.work.over();
            if (done) {
                lane.waiting.removeFirst();
                lane.backoff.reset();
                if (lane.work.size() <= recordsAhead / 2 && !lane.work.givenUp()) {
                    fetcher.hold(item.record.topicPartition(), false);
                }
            }
            if (lane.waiting.isEmpty()) {
                lanes.remove(lane.key, lane);
            } else if (done) {
                begin(lane);
            } else {
                runtime.loop().after(Duration.ofNanos(lane.backoff.nextNanos()), () -> begin(lane));
            }
            notifyAll();
        }
        if (over) {
            lane.work.idle().complete(null);
        }
    }

    /** An interrupt of this thread interrupts them too. */
    private synchronized void awaitHandlers() {
        draining = true;
        boolean interrupted = false;
        while (running > 0 && !ended) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
                threads.shutdownNow();
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void end() {
        draining = true;
        ended = true;
        notifyAll();
        threads.shutdown();
    }

    private synchronized void throwIfBroken() {
        if (broken != null) {
            throw broken;
        }
    }

    /** Begins nothing more. */
    synchronized void stop() {
        draining = true;
    }

    /**
     * Waits until what was begun has ended and is committed.
     *
     * @return false: it took longer, and what still ran was interrupted
     */
    synchronized boolean awaitEnd(Duration timeout) throws InterruptedException {
        long deadline = runtime.outside().nanoTime().getAsLong() + timeout.toNanos();
        while (!ended) {
            long left = deadline - runtime.outside().nanoTime().getAsLong();
            if (left <= 0) {
                ended = true;
                threads.shutdownNow();
                notifyAll();
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    @Override
    public void polling(Set<TopicPartition> reading) {
        // handlers say what is finished
    }

    @Override
    public Map<TopicPartition, Long> declared(Set<TopicPartition> reading) {
        return finished(reading);
    }

    @Override
    public void named(Map<TopicPartition, Long> offsets) {
        // the next commit has what the handlers have finished
    }

    @Override
    public synchronized Map<TopicPartition, Long> finished(Set<TopicPartition> wanted) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        partitions.forEach((tp, work) -> {
            if (wanted.contains(tp) && work.finished() >= 0) {
                offsets.put(tp, work.finished());
            }
        });
        return offsets;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> giveUp(Set<TopicPartition> wanted) {
        Map<TopicPartition, PartitionWork> stopped = new HashMap<>();
        synchronized (this) {
            for (TopicPartition tp : wanted) {
                PartitionWork work = partitions.remove(tp);
                if (work != null) {
                    work.giveUp();
                    stopped.put(tp, work);
                    if (work.over()) {
                        work.idle().complete(null); // nobody waits for it yet
                    }
                }
            }
        }
        return CompletableFuture.allOf(
                        stopped.values().stream().map(PartitionWork::idle).toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> offsets(stopped));
    }

    private synchronized Map<TopicPartition, Long> offsets(Map<TopicPartition, PartitionWork> stopped) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        stopped.forEach((tp, work) -> {
            if (work.finished() >= 0) {
                offsets.put(tp, work.finished());
            }
        });
        return offsets;
    }
}
