package io.gq.broker.amqp;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends requests to one broker's {@link QueueHost}, which may be this broker's, and matches the responses. Thread-safe. */
final class Link {

    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, Consumer<AmqpResponse>> receivers = new ConcurrentHashMap<>();
    private final Transport transport;
    private volatile @Nullable BrokerException failure;

    /** Carries requests in order. Thread-safe. */
    interface Transport {
        void send(AmqpRequest request);

        void close();
    }

    Link(Function<Link, Transport> transports) {
        this.transport = transports.apply(this);
    }

    /**
     * Sends a request, and returns its id.
     *
     * @param receiver gets each response in order, on any thread. The last one has an error if the link fails
     */
    long open(AmqpRequest.Builder request, Consumer<AmqpResponse> receiver) {
        long id = ids.incrementAndGet();
        receivers.put(id, receiver);
        BrokerException cause = failure;
        if (cause == null) {
            transport.send(request.setId(id).build());
        } else {
            receive(HostLink.failure(id, cause));
        }
        return id;
    }

    CompletableFuture<AmqpResponse> call(AmqpRequest.Builder request) {
        CompletableFuture<AmqpResponse> result = new CompletableFuture<>();
        var unused = open(request, response -> {
            if (response.hasError()) {
                result.completeExceptionally(ErrorMapping.fromProto(response.getError()));
            } else {
                result.complete(response);
            }
        });
        return result;
    }

    /** Sends a request that has no response of its own. */
    void send(AmqpRequest.Builder request) {
        if (failure == null) {
            transport.send(request.build());
        }
    }

    void receive(AmqpResponse response) {
        Consumer<AmqpResponse> receiver =
                response.getContinues() ? receivers.get(response.getId()) : receivers.remove(response.getId());
        if (receiver != null) {
            receiver.accept(response);
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    void fail(BrokerException cause) {
        if (failure == null) {
            failure = cause;
            transport.close();
        }
        receivers.keySet().forEach(id -> receive(HostLink.failure(id, cause)));
    }
}
