package io.gq.client;

import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes the records that a client sends and processes, for example to trace them. Implementations must be thread-safe and must not
 * block. If one throws a {@link RuntimeException}, the client logs it and continues with the record.
 */
public interface RecordInterceptor {

    /** Called on the application's thread for each record or job that it sends, but not for internal retries. */
    Sending onSend(ProducerRecord record);

    /**
     * Called on the handler's thread before each attempt of a consumer's, queue worker's or job worker's handler.
     *
     * @param subscriber the name of the consumer group or queue
     * @param attempt the queue's attempt number, starting at 1, or 0 in a consumer group
     */
    Processing onProcess(ConsumedRecord record, String subscriber, int attempt);

    /**
     * A send in progress.
     *
     * @param record what to send in place of the original
     * @param completion receives either the acknowledgement or the failure
     */
    record Sending(ProducerRecord record, BiConsumer<@Nullable RecordMetadata, @Nullable Throwable> completion) {}

    /** An attempt in progress. */
    @FunctionalInterface
    interface Processing {

        /**
         * Called once, on the handler's thread, when the handler has finished.
         *
         * @param failure why the attempt failed, or null if it did not
         */
        void end(@Nullable String failure);
    }
}
