package io.gq.broker.limits;

import io.gq.core.QueueLimits;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Grants a queue's permits to its partitions: by priority, otherwise in turn. Lives in memory for one term of partition 0's leader.
 * Thread-safe; responses complete under its lock, so their callbacks must be quick.
 */
public final class PermitAllocator {

    /** Deliveries may catch up by this much, because permits are granted at intervals. */
    private static final long BURST_US = 200_000;

    /** Even an idle partition repeats its request this often, and so finds a new allocator. */
    private static final long POLL_US = 1_000_000;

    private final long term;
    private final LongSupplier nanoTime;
    private final Supplier<CompletableFuture<?>> confirmLeadership;
    private final Map<Integer, Claim> claims = new HashMap<>();
    private QueueLimits limits = QueueLimits.NONE;
    private int partitions;
    private long nextUs;
    private long turns;
    private boolean closed;

    /** A partition's latest request. */
    private static final class Claim {
        final AcquirePermitsRequest request;
        final long receivedUs;
        final CompletableFuture<AcquirePermitsResponse> response = new CompletableFuture<>();
        long granted;
        long lastTurn;

        Claim(AcquirePermitsRequest request, long receivedUs) {
            this.request = request;
            this.receivedUs = receivedUs;
        }

        boolean supersedes(AcquirePermitsRequest other) {
            return request.getTerm() == other.getTerm()
                    ? request.getSequence() >= other.getSequence()
                    : request.getTerm() > other.getTerm();
        }
    }

    PermitAllocator(long term, LongSupplier nanoTime, Supplier<CompletableFuture<?>> confirmLeadership) {
        this.term = term;
        this.nanoTime = nanoTime;
        this.confirmLeadership = confirmLeadership;
        this.nextUs = nowUs();
    }

    synchronized void configure(QueueLimits changed, int partitionCount) {
        if (turns > 0) {
            nextUs += changed.rate().everyUs() - limits.rate().everyUs();
        }
        limits = changed;
        partitions = partitionCount;
    }

    /** Responds when permits are granted, the partition sends another request, or the poll ends. */
    public CompletableFuture<AcquirePermitsResponse> acquire(AcquirePermitsRequest request) {
        // A deposed allocator must not serve a new partition leader, whose predecessor may have reported elsewhere.
        return request.getAllocatorTerm() == term
                ? claim(request)
                : confirmLeadership.get().thenApply(confirmed -> response(0));
    }

    private synchronized CompletableFuture<AcquirePermitsResponse> claim(AcquirePermitsRequest request) {
        nextUs -= request.getReturned() * limits.rate().everyUs();
        Claim previous = claims.get(request.getPartition());
        if (closed || (previous != null && previous.supersedes(request))) {
            return CompletableFuture.completedFuture(response(0));
        }
        Claim claim = new Claim(request, nowUs());
        claims.put(request.getPartition(), claim);
        if (previous != null) {
            claim.lastTurn = previous.lastTurn;
            previous.response.complete(response(0));
        }
        allocate();
        return claim.response;
    }

    synchronized void tick() {
        allocate();
        for (Claim claim : claims.values()) {
            if (nowUs() - claim.receivedUs >= POLL_US) {
                claim.response.complete(response(0));
            }
        }
    }

    synchronized void close() {
        closed = true;
        claims.values().forEach(claim -> claim.response.complete(response(0)));
    }

    private void allocate() {
        long nowUs = nowUs();
        long everyUs = limits.rate().everyUs();
        nextUs = Math.max(nextUs, nowUs - BURST_US);
        long free = Math.min(freeSlots(), everyUs == 0 ? Long.MAX_VALUE : Math.floorDiv(nowUs - nextUs, everyUs) + 1);
        if (free <= 0) {
            return;
        }
        List<Claim> waiting = claims.values().stream()
                .filter(claim -> claim.request.getWanted() > 0 && !claim.response.isDone())
                .sorted(Comparator.<Claim>comparingInt(claim -> -claim.request.getPriority())
                        .thenComparingLong(claim -> claim.lastTurn))
                .toList();
        for (int i = 0; i < waiting.size() && free > 0; i++) {
            Claim claim = waiting.get(i);
            claim.granted = Math.min(free, claim.request.getWanted());
            claim.lastTurn = ++turns;
            free -= claim.granted;
            nextUs += claim.granted * everyUs;
            claim.response.complete(response(claim.granted));
        }
    }

    private long freeSlots() {
        if (limits.running() == 0) {
            return Long.MAX_VALUE;
        }
        if (claims.size() < partitions) {
            return 0; // a partition that has not reported may hold all of them
        }
        return limits.running()
                - claims.values().stream()
                        .mapToLong(claim -> claim.request.getHeld() + claim.granted)
                        .sum();
    }

    private AcquirePermitsResponse response(long permits) {
        return AcquirePermitsResponse.newBuilder()
                .setAllocatorTerm(term)
                .setPermits(permits)
                .build();
    }

    private long nowUs() {
        return nanoTime.getAsLong() / 1_000;
    }
}
