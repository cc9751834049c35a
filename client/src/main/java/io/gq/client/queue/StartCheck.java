package io.gq.client.queue;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a prefetched job must be confirmed with its broker before it starts, because it may have been
 * cancelled while it waited for a handler. A round trip per job would dominate very short jobs, so a worker that runs
 * only those confirms them in batches and trusts a confirmation for 250 ms. Not thread-safe.
 */
final class StartCheck {

    private static final long SHORT_JOB_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int SHORT_JOBS_MIN = 10;
    private static final long TRUST_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private int shortJobs;
    private boolean everBlocked;
    private long unblockedAt;

    /** @param blocked whether no job could start until this one finished */
    void finished(Lease lease, boolean blocked, long now) {
        shortJobs = now - lease.startedAt < SHORT_JOB_NS ? Math.min(SHORT_JOBS_MIN, shortJobs + 1) : 0;
        if (blocked) {
            everBlocked = true;
            unblockedAt = now;
        }
    }

    /** Returns true if the job's last confirmation is recent enough for it to start. */
    boolean recent(Lease lease) {
        return !everBlocked || unblockedAt - lease.confirmedAt <= (fast() ? TRUST_NS : 0);
    }

    /** Returns how many jobs to confirm in one request. */
    int batch(int freeHandlers, int buffered) {
        return fast() ? Math.max(freeHandlers, buffered / 2) : freeHandlers;
    }

    private boolean fast() {
        return shortJobs == SHORT_JOBS_MIN;
    }
}
