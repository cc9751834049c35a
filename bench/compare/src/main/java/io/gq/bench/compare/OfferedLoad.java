package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import io.gq.bench.load.Pacer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Sends records until it is closed, and counts the responses. Unlike a benchmark's load, it continues after a failure. */
final class OfferedLoad implements AutoCloseable {
    private static final byte[] VALUE = new byte[1_000];

    /** @param rejected with a retriable error */
    record Counts(long acknowledged, long rejected, long failed) {
        Counts since(Counts before) {
            return new Counts(acknowledged - before.acknowledged, rejected - before.rejected, failed - before.failed);
        }
    }

    private final List<Thread> lanes = new ArrayList<>();
    private final Semaphore window;
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile boolean closed;

    private OfferedLoad(List<Driver.RecordSender> senders, double perSecond, int inFlightMax) {
        window = new Semaphore(inFlightMax);
        long start = System.nanoTime();
        for (Driver.RecordSender sender : senders) {
            Pacer pacer = new Pacer(System::nanoTime, start, perSecond, lanes.size(), senders.size());
            lanes.add(new Thread(() -> send(sender, pacer), "offered-load"));
        }
        lanes.forEach(Thread::start);
    }

    /** Does not wait for responses, so only the senders' own buffers slow it down. */
    static OfferedLoad atRate(List<Driver.RecordSender> senders, double perSecond) {
        return new OfferedLoad(senders, perSecond, Integer.MAX_VALUE);
    }

    /** Sends a record for each response, which finds the rate that the cluster can take. */
    static OfferedLoad inFlight(List<Driver.RecordSender> senders, int records) {
        return new OfferedLoad(senders, 0, records);
    }

    private void send(Driver.RecordSender sender, Pacer pacer) {
        for (long number = 0; !closed; number++) {
            pacer.await(number);
            window.acquireUninterruptibly();
            try {
                sender.send(VALUE, this::count);
            } catch (RuntimeException e) {
                count(e);
            }
        }
        sender.flush();
    }

    private void count(@Nullable Throwable failure) {
        window.release();
        if (failure == null) {
            acknowledged.increment();
        } else {
            (failure instanceof RestSender.RejectedException ? rejected : failed).increment();
        }
    }

    /** Waits, and returns the responses of that time. */
    Counts during(Duration time) throws InterruptedException {
        Counts before = counts();
        Thread.sleep(time.toMillis());
        return counts().since(before);
    }

    private Counts counts() {
        return new Counts(acknowledged.sum(), rejected.sum(), failed.sum());
    }

    /** Returns when every record has its response. */
    @Override
    public void close() {
        closed = true;
        try {
            for (Thread lane : lanes) {
                lane.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
