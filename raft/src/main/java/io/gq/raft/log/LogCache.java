package io.gq.raft.log;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap budget that the cached entries of all logs of a process share. Whenever they have grown by an eighth of it, a background
 * task measures them and evicts from the logs that grew longest ago. Thread-safe.
 */
public final class LogCache {
    /** A log. Its methods are called without this object's monitor. */
    interface User {
        long cachedBytes();

        /** What {@link #grew} last returned to it. */
        long grownAt();

        /** Evicts the entries that it can read from the disk again. */
        void evict();
    }

    private record Usage(User user, long bytes, long grownAt) {}

    private static final Logger LOG = LoggerFactory.getLogger(LogCache.class);

    private final long bytesMax;
    private final long stepBytes;
    private final Executor background;
    private final Set<User> users = new LinkedHashSet<>();
    private final AtomicLong grownBytes = new AtomicLong();
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile long checkedAt;

    public LogCache(long bytesMax, Executor background) {
        this.bytesMax = bytesMax;
        this.stepBytes = Math.max(1, bytesMax / 8);
        this.background = background;
    }

    synchronized void add(User user) {
        users.add(user);
    }

    synchronized void remove(User user) {
        users.remove(user);
    }

    private synchronized List<User> users() {
        return List.copyOf(users);
    }

    /** Returns the growth of all logs so far, which orders their uses. */
    long grew(long bytes) {
        long now = grownBytes.addAndGet(bytes);
        checkIfDue();
        return now;
    }

    private void checkIfDue() {
        if (grownBytes.get() - checkedAt >= stepBytes && checking.compareAndSet(false, true)) {
            try {
                background.execute(this::check);
            } catch (RejectedExecutionException e) {
                LOG.debug("the process is ending", e);
            }
        }
    }

    private void check() {
        checkedAt = grownBytes.get();
        try {
            evictExcess();
        } finally {
            checking.set(false);
        }
        checkIfDue();
    }

    /** Leaves room for the growth until the next check. */
    private void evictExcess() {
        List<Usage> usages = new ArrayList<>();
        users().forEach(user -> usages.add(new Usage(user, user.cachedBytes(), user.grownAt())));
        long excess = usages.stream().mapToLong(Usage::bytes).sum() - (bytesMax - stepBytes);
        if (excess <= 0) {
            return;
        }
        usages.sort(Comparator.comparingLong(Usage::grownAt));
        for (int i = 0; i < usages.size() && excess > 0; i++) {
            Usage usage = usages.get(i);
            usage.user().evict();
            excess -= usage.bytes() - usage.user().cachedBytes();
        }
    }
}
