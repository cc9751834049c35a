package io.gq.client.internal;

import io.gq.client.RecordInterceptor;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.RecordHandler;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the application's interceptor so that its failures cannot affect a record. */
public record Interception(RecordInterceptor interceptor) {

    private static final Logger LOG = LoggerFactory.getLogger(Interception.class);

    /** Returns the very future that {@code send} returns. */
    public CompletableFuture<RecordMetadata> send(
            ProducerRecord record, Function<ProducerRecord, CompletableFuture<RecordMetadata>> send) {
        RecordInterceptor.Sending sending;
        try {
            sending = interceptor.onSend(record);
        } catch (RuntimeException e) {
            LOG.warn("interceptor failed topic={}", record.topic(), e);
            return send.apply(record);
        }
        // The callback must not retain the record, whose bytes the producer has already copied.
        var completion = sending.completion();
        CompletableFuture<RecordMetadata> sent = send.apply(sending.record());
        Futures.whenDone(sent, (metadata, failure) -> guarded(() -> completion.accept(metadata, failure)));
        return sent;
    }

    /** @param reported supplies the failure of a handler that returned normally, or null */
    public void process(
            ConsumedRecord record,
            String subscriber,
            int attempt,
            RecordHandler handler,
            Supplier<@Nullable String> reported)
            throws Exception {
        RecordInterceptor.Processing processing = begin(record, subscriber, attempt);
        try {
            handler.handle(record);
        } catch (Exception | Error e) {
            guarded(() -> processing.end(Causes.of(e)));
            throw e;
        }
        guarded(() -> processing.end(reported.get()));
    }

    private RecordInterceptor.Processing begin(ConsumedRecord record, String subscriber, int attempt) {
        try {
            return interceptor.onProcess(record, subscriber, attempt);
        } catch (RuntimeException e) {
            LOG.warn("interceptor failed topic={}", record.topic(), e);
            return failure -> {};
        }
    }

    private static void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.warn("interceptor failed", e);
        }
    }
}
