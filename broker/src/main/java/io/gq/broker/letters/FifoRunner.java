package io.gq.broker.letters;

import io.gq.core.time.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Runs blocking steps one at a time, in the order of their arrival. Unlike a lock, it waits through {@link Waits}. Not reentrant. */
final class FifoRunner {

    private final Waits waits;
    private final AtomicReference<CompletableFuture<Void>> last =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    FifoRunner(Waits waits) {
        this.waits = waits;
    }

    boolean run(BooleanSupplier step) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        waits.join(last.getAndSet(ended));
        try {
            return step.getAsBoolean();
        } finally {
            ended.complete(null);
        }
    }
}
