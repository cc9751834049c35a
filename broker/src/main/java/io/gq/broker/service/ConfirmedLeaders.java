package io.gq.broker.service;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Selects the partitions that a listing may cover. Its response names them, so the caller requests the others from their new leaders. */
public final class ConfirmedLeaders {

    private ConfirmedLeaders() {}

    /** Keeps the order, and leaves out those whose confirmation fails. */
    public static <T> CompletableFuture<List<T>> of(List<T> led, Function<T, CompletableFuture<Void>> confirm) {
        List<CompletableFuture<Optional<T>>> results = led.stream()
                .map(one -> confirm.apply(one)
                        .handle((done, failure) -> failure == null ? Optional.of(one) : Optional.<T>empty()))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream()
                        .flatMap(result -> result.join().stream())
                        .toList());
    }
}
