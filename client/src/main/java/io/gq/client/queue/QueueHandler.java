package io.gq.client.queue;

/** Processes a record. Returning acknowledges it; throwing any exception or error fails the attempt. */
@FunctionalInterface
public interface QueueHandler {
    void handle(QueueRecord record) throws Exception;
}
