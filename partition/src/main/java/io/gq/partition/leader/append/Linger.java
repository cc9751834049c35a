package io.gq.partition.leader.append;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the next entry of a partition that receives bulk data, until as many batches have arrived as were just acknowledged. A producer with a
 * fixed number of batches in flight otherwise splits them between two entries that take turns, and each costs every replica two syncs. The wait
 * is at most twice as long as the last commit took. Guarded by the appender's lock.
 */
public final class Linger {

    /** @param max the longest wait; zero disables it */
    public record Settings(Supplier<Duration> max, LongSupplier nanoClock, Scheduler scheduler) {}

    /** Entries of small records share their syncs anyway, so larger ones would not raise the throughput. */
    private static final int BYTES_MIN = 64 << 10;

    /** With one, the wait often ends just before a busy producer's next batches arrive. More than two gains nothing. */
    private static final int COMMITS_MAX = 2;

    private final Settings settings;
    private final Runnable onTimeout;
    private Scheduler.@Nullable Cancellable timer;
    private long proposedNanos;
    private long endNanos;

    /** The number of waiting batches that ends the wait. */
    private int expected;

    /** @param onTimeout has to call {@link #end}, and to propose what waits */
    Linger(Settings settings, Runnable onTimeout) {
        this.settings = settings;
        this.onTimeout = onTimeout;
    }

    void proposed() {
        proposedNanos = settings.nanoClock().getAsLong();
        end();
    }

    /** The last entry in flight has been committed. */
    void committed(ProposedEntry entry, AppendSession session) {
        if (entry.bytes() + session.bytes() >= BYTES_MIN) {
            long nowNanos = settings.nanoClock().getAsLong();
            endNanos = nowNanos
                    + Math.min(
                            COMMITS_MAX * (nowNanos - proposedNanos),
                            settings.max().get().toNanos());
            expected = entry.batches().size() + session.waitingBatches();
        }
    }

    /** Returns whether this many batches are to wait for more. If so, a timeout is pending. */
    boolean holds(int waiting) {
        long leftNanos =
                waiting >= expected ? 0 : endNanos - settings.nanoClock().getAsLong();
        if (leftNanos > 0 && timer == null) {
            timer = settings.scheduler().after(Duration.ofNanos(leftNanos), onTimeout);
        }
        return leftNanos > 0;
    }

    void end() {
        expected = 0;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
