package io.gq.core.service;

import io.gq.core.Invariant;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** A byte budget for each partition that has bytes in flight, and only for those: names that clients make up leave nothing behind. */
public final class PartitionBudgets {

    /** A partition as a request names it. */
    public record Key(String topic, int partition) {}

    private final LongSupplier limit;
    private final ConcurrentHashMap<Key, ByteBudget> budgets = new ConcurrentHashMap<>();

    public PartitionBudgets(long limit) {
        this(() -> limit);
    }

    public PartitionBudgets(LongSupplier limit) {
        this.limit = limit;
    }

    /** Charges the partition and returns its budget, to wait for room there. */
    public ByteBudget charge(Key key, long bytes) {
        ByteBudget budget = budgets.compute(key, (k, existing) -> {
            ByteBudget b = existing == null ? new ByteBudget(limit) : existing;
            b.charge(bytes);
            return b;
        });
        return budget;
    }

    public void release(Key key, long bytes) {
        ByteBudget budget = budgets.get(key);
        Invariant.check(budget != null, "budget of %s: none (expected: charged)", key);
        // those who wait run here, outside the map's own locks
        budget.release(bytes);
        budgets.computeIfPresent(key, (k, b) -> b.used() == 0 ? null : b);
    }

    public int size() {
        return budgets.size();
    }
}
