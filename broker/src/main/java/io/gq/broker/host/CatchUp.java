package io.gq.broker.host;

import io.gq.core.replication.ReplicatedGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Which replicas here have caught up since they were opened. That a replica knows its leader says nothing about its log: whether that
 * diverges from the leader's, and has to be given up, shows only with the leader's appends. So each replica has to pass a read barrier
 * once. Then it has applied an entry of the leader's own term and everything that was committed when it asked. A {@linkplain #founded
 * founder} of a new partition needs no barrier. Safe for use by many threads.
 */
public final class CatchUp {

    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);
    private static final int ASKING_MAX = 64;

    private final Supplier<? extends Collection<? extends ReplicatedGroup>> open;
    private final Set<ReplicatedGroup> asking = ConcurrentHashMap.newKeySet();
    private final Set<ReplicatedGroup> caughtUp = ConcurrentHashMap.newKeySet();
    private final Map<ReplicatedGroup, BooleanSupplier> founders = new ConcurrentHashMap<>();

    private volatile boolean complete;

    /** @param open the replicas that are open now; one that was opened anew is another object */
    public CatchUp(Supplier<? extends Collection<? extends ReplicatedGroup>> open) {
        this.open = open;
    }

    /**
     * The open replica has just been created with an empty log, so it brings no entries that could diverge.
     *
     * @param reached whether it has what the leader last announced. A founder can be late, for example if its broker was cut off
     */
    public void founded(ReplicatedGroup replica, BooleanSupplier reached) {
        founders.put(replica, reached);
    }

    /** Asks for the replicas that are behind; to be called again and again. Waits for none. */
    public void ask() {
        Collection<? extends ReplicatedGroup> replicas = open.get();
        complete = replicas.size() == caughtUp.size() && caughtUp.containsAll(replicas);
        if (complete) {
            return;
        }
        Set<ReplicatedGroup> now = new HashSet<>(replicas);
        caughtUp.retainAll(now);
        founders.keySet().retainAll(now);
        founders.forEach((replica, reached) -> {
            if (reached.getAsBoolean()) {
                caughtUp.add(replica);
            }
        });
        founders.keySet().removeIf(caughtUp::contains);
        now.removeAll(caughtUp);
        now.removeAll(founders.keySet());
        Queue<ReplicatedGroup> behind = new ConcurrentLinkedQueue<>(now);
        for (int free = ASKING_MAX - asking.size(); free > 0; free--) {
            askNext(behind);
        }
    }

    /** Whether the last call of {@link #ask} found no replica behind. */
    boolean isComplete() {
        return complete;
    }

    /** Each success frees its place for the next replica; after a failure the place waits for the next call of {@link #ask}. */
    private void askNext(Queue<ReplicatedGroup> behind) {
        for (ReplicatedGroup next = behind.poll(); next != null; next = behind.poll()) {
            ReplicatedGroup replica = next;
            if (has(replica) || !asking.add(replica)) {
                continue;
            }
            CompletableFuture<Void> passed = replica.readBarrier(BARRIER_TIMEOUT)
                    .thenRun(() -> caughtUp.add(replica))
                    .whenComplete((nothing, failure) -> asking.remove(replica));
            if (!passed.isDone()) {
                CompletableFuture<?> unused = passed.thenRun(() -> askNext(behind));
                return;
            }
        }
    }

    /** Completes when the replica has caught up, at once where it did before; fails where no leader confirms it in time. */
    public CompletableFuture<Void> reach(ReplicatedGroup replica, Duration timeout) {
        return has(replica)
                ? CompletableFuture.completedFuture(null)
                : replica.readBarrier(timeout).thenRun(() -> caughtUp.add(replica));
    }

    public boolean has(ReplicatedGroup replica) {
        return caughtUp.contains(replica);
    }
}
