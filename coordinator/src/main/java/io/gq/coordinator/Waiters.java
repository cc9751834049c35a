package io.gq.coordinator;

import io.gq.core.BrokerException;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Requests that wait for a transaction to complete, each for a limited time. Thread-safe. */
final class Waiters {

    /** Shorter than clients' request timeouts, so that a request does not take effect after its client has retried it. */
    static final Duration WAIT_MAX = Duration.ofSeconds(3);

    private record Waiter(BooleanSupplier condition, CompletableFuture<Void> result) {}

    private final Scheduler scheduler;
    private final Map<String, List<Waiter>> byKey = new HashMap<>();

    Waiters(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** @param condition is tested now and at each {@link #check} of the key */
    CompletableFuture<Void> await(String key, BooleanSupplier condition, Supplier<BrokerException> timedOut) {
        Waiter waiter = new Waiter(condition, new CompletableFuture<>());
        synchronized (this) {
            if (condition.getAsBoolean()) {
                return CompletableFuture.completedFuture(null);
            }
            byKey.computeIfAbsent(key, k -> new ArrayList<>(1)).add(waiter);
        }
        Scheduler.Cancellable timer = scheduler.after(WAIT_MAX, () -> {
            waiter.result().completeExceptionally(timedOut.get());
            check(key);
        });
        return waiter.result().whenComplete((done, failure) -> timer.cancel());
    }

    void check(String key) {
        List<Waiter> due = new ArrayList<>();
        synchronized (this) {
            byKey.computeIfPresent(key, (k, waiters) -> {
                waiters.removeIf(
                        one -> (one.result().isDone() || one.condition().getAsBoolean()) && due.add(one));
                return waiters.isEmpty() ? null : waiters;
            });
        }
        due.forEach(waiter -> waiter.result().complete(null));
    }

    void failAll(BrokerException cause) {
        List<Waiter> all;
        synchronized (this) {
            all = byKey.values().stream().flatMap(List::stream).toList();
            byKey.clear();
        }
        all.forEach(waiter -> waiter.result().completeExceptionally(cause));
    }
}
