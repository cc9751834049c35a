package io.gq.broker.amqp;

import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.proto.v1.AmqpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The host's end of a {@link Link}. Thread-safe. */
final class HostLink {

    private final NodeId from;
    private final Consumer<AmqpResponse> out;
    private final Consumer<BrokerException> abort;
    private volatile boolean closed;

    /** @param abort ends the link from this side */
    HostLink(NodeId from, Consumer<AmqpResponse> out, Consumer<BrokerException> abort) {
        this.from = from;
        this.out = out;
        this.abort = abort;
    }

    static AmqpResponse failure(long id, Throwable cause) {
        return AmqpResponse.newBuilder()
                .setId(id)
                .setError(ErrorMapping.toProto(ErrorMapping.toBrokerException(cause)))
                .build();
    }

    NodeId from() {
        return from;
    }

    void send(AmqpResponse response) {
        if (!closed) {
            out.accept(response);
        }
    }

    void respond(long id, CompletableFuture<AmqpResponse.Builder> result) {
        Completions.whenDone(
                result,
                (response, cause) -> send(cause == null ? response.setId(id).build() : failure(id, cause)));
    }

    boolean isClosed() {
        return closed;
    }

    /** @param cause null if the other side has ended it */
    void close(@Nullable BrokerException cause) {
        closed = true;
        if (cause != null) {
            abort.accept(cause);
        }
    }
}
