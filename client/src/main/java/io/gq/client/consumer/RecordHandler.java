package io.gq.client.consumer;

/** Processes records for {@link Consumer#run}. Implementations must be thread-safe and should be idempotent. */
@FunctionalInterface
public interface RecordHandler {

    /** Processes one record. Returning marks it as processed; throwing an exception retries it after a backoff. */
    void handle(ConsumedRecord record) throws Exception;
}
