package io.gq.client.internal;

import io.gq.client.RecordInterceptor.Processing;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the application's interceptor so that its failures cannot affect a record. */
public final class Interception {

    private static final Logger LOG = LoggerFactory.getLogger(Interception.class);

    /** One call of the application's handler. */
    @FunctionalInterface
    public interface Attempt {
        void run() throws Exception;
    }

    private Interception() {}

    /** Returns the interceptor's result, or the fallback if it throws. */
    public static <T> T call(String topic, Supplier<T> interceptor, T fallback) {
        try {
            return interceptor.get();
        } catch (RuntimeException e) {
            LOG.warn("interceptor failed topic={}", topic, e);
            return fallback;
        }
    }

    /** Reports the outcome of a send to the interceptor, and returns the same future. */
    public static <T> CompletableFuture<T> report(
            CompletableFuture<T> sent, BiConsumer<@Nullable T, @Nullable Throwable> completion) {
        Futures.whenDone(sent, (metadata, failure) -> guarded(() -> completion.accept(metadata, failure)));
        return sent;
    }

    /** @param reported supplies the failure of a handler that returned normally, or null */
    public static void process(
            String topic, Supplier<Processing> onProcess, Attempt attempt, Supplier<@Nullable String> reported)
            throws Exception {
        Processing processing = call(topic, onProcess, failure -> {});
        try {
            attempt.run();
        } catch (Exception | Error e) {
            guarded(() -> processing.end(Causes.of(e)));
            throw e;
        }
        guarded(() -> processing.end(reported.get()));
    }

    private static void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.warn("interceptor failed", e);
        }
    }
}
