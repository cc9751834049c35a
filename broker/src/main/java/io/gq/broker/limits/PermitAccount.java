package io.gq.broker.limits;

import io.gq.partition.leader.queue.SharedThrottle;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A partition's permits, for one term. It never leases more than its latest request reported as held plus what was granted to that
 * request, so lost and reordered messages cannot make the allocator count too few. Thread-safe.
 */
final class PermitAccount implements SharedThrottle {

    /** Unused permits are returned after this time, so that they neither block other partitions nor add up to a burst. */
    private static final long PERMIT_NS = 200_000_000;

    /** Bridges the gaps between a worker's requests. */
    private static final long WORKER_NS = 1_000_000_000;

    /** How long a partition yields to all others after its waiting workers took nothing, for example for lack of a tag. */
    private static final long YIELD_NS = 3_000_000_000L;

    private static final long RETRY_NS = 50_000_000;
    private static final int STANDBY = -1;

    /** @param confirmLeadership succeeds only if this term was still current at some time after the call */
    record Environment(
            LongSupplier nanoTime,
            Function<AcquirePermitsRequest, CompletableFuture<AcquirePermitsResponse>> allocator,
            Supplier<CompletableFuture<?>> confirmLeadership,
            Runnable onResponse) {}

    private final int partition;
    private final long term;
    private final Environment env;
    private Load load = new Load(0, 0, 0, false);
    private @Nullable AcquirePermitsRequest pending;
    private long allocatorTerm;
    private long sequence;
    private long unused;
    private long reserved;
    private long proposed;
    private long returned;
    private boolean grantUsed;
    private long expiresNs;
    private long workersUntilNs;
    private long yieldUntilNs;
    private long retryNs;

    PermitAccount(int partition, long term, Environment env) {
        this.partition = partition;
        this.term = term;
        this.env = env;
        long nowNs = nowNs();
        sequence = nowNs; // above that of an earlier account in this term
        workersUntilNs = nowNs;
        yieldUntilNs = nowNs;
        retryNs = nowNs;
    }

    @Override
    public synchronized long permits(long nowMs, long leased) {
        return unused + reserved;
    }

    @Override
    public synchronized long reserve() {
        expire();
        reserved += unused;
        unused = 0;
        return reserved;
    }

    @Override
    public synchronized void drafted(long used) {
        unused += reserved - used;
        reserved = 0;
        proposed += used;
        if (used > 0) {
            grantUsed = true;
            yieldUntilNs = nowNs();
        }
    }

    @Override
    public synchronized void dispatched(long nowMs, long records) {
        proposed = 0;
    }

    @Override
    public synchronized void observe(Load current) {
        load = current;
        if (current.workersWaiting()) {
            workersUntilNs = nowNs() + WORKER_NS;
        }
    }

    @Override
    public void report() {
        AcquirePermitsRequest request = nextRequest();
        if (request == null) {
            return;
        }
        CompletableFuture<?> unusedResult = CompletableFuture.completedFuture(request)
                .thenCompose(env.allocator())
                // A deposed leader must not report to a new allocator: its successor may hold the old one's permits.
                .thenCompose(response -> response.getAllocatorTerm() > request.getAllocatorTerm()
                        ? env.confirmLeadership().get().thenApply(confirmed -> response)
                        : CompletableFuture.completedFuture(response))
                .whenComplete((response, failure) -> {
                    if (receive(request, response)) {
                        env.onResponse().run();
                    }
                });
    }

    /** Gives up the permits that were granted under other limits. */
    synchronized void limitsChanged() {
        expiresNs = nowNs();
        pending = null;
    }

    private synchronized @Nullable AcquirePermitsRequest nextRequest() {
        expire();
        long nowNs = nowNs();
        long held = load.leased() + proposed + reserved + unused;
        boolean standby = nowNs >= workersUntilNs || nowNs < yieldUntilNs;
        int priority = standby ? STANDBY : load.priority();
        // One permit on standby serves a worker that polls without waiting.
        long wanted = unused + reserved > 0 ? 0 : Math.min(load.ready(), standby ? 1 : Long.MAX_VALUE);
        boolean reported = pending != null
                && returned == 0
                && pending.getHeld() <= held
                && (pending.getWanted() > 0) == (wanted > 0)
                && (wanted == 0 || pending.getPriority() == priority);
        if (reported || nowNs < retryNs) {
            return null;
        }
        pending = AcquirePermitsRequest.newBuilder()
                .setPartition(partition)
                .setTerm(term)
                .setSequence(++sequence)
                .setAllocatorTerm(allocatorTerm)
                .setHeld(held)
                .setWanted(wanted)
                .setPriority(priority)
                .setReturned(returned)
                .build();
        returned = 0;
        return pending;
    }

    /** Returns whether another request is due. */
    private synchronized boolean receive(AcquirePermitsRequest request, @Nullable AcquirePermitsResponse response) {
        boolean latest = request.equals(pending);
        if (latest) {
            pending = null;
        }
        if (response == null || response.getAllocatorTerm() < allocatorTerm) {
            retryNs = nowNs() + RETRY_NS;
            return false;
        }
        if (response.getAllocatorTerm() > allocatorTerm) {
            allocatorTerm = response.getAllocatorTerm();
            pending = null;
            unused = 0;
            returned = 0;
        } else if (!latest) {
            // Reported with the next request; sending one now would supersede the next grant as well.
            returned += response.getPermits();
            return false;
        } else if (response.getPermits() > 0) {
            unused += response.getPermits();
            expiresNs = nowNs() + PERMIT_NS;
            grantUsed = false;
        }
        return true;
    }

    private void expire() {
        if (unused > 0 && (load.ready() == 0 || nowNs() >= expiresNs)) {
            if (!grantUsed && load.ready() > 0 && load.workersWaiting() && nowNs() >= yieldUntilNs) {
                yieldUntilNs = nowNs() + YIELD_NS;
            }
            returned += unused;
            unused = 0;
        }
    }

    private long nowNs() {
        return env.nanoTime().getAsLong();
    }
}
