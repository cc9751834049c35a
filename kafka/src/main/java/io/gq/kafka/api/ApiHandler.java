package io.gq.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Serves one Kafka API.
 *
 * <p>As in Kafka, a connection's next request starts only when this one has its response, so the future must always complete. The
 * listener never cancels it. If the handler throws or the future fails, the client receives the API's standard error response.
 *
 * @param <Q> the generated request class
 */
@FunctionalInterface
public interface ApiHandler<Q extends ApiMessage> {
    /** Runs on a worker thread (Produce may run on the event loop), and must not wait for another thread or broker. */
    CompletableFuture<? extends ApiMessage> handle(RequestContext context, Q request);
}
