package io.gq.broker.amqp;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.gq.broker.service.MetadataChanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tells whether this broker's topology can be trusted. The others stop waiting for a broker that the controller has marked as failed, so
 * one that cannot rule that out must not route. Thread-safe.
 */
final class ControllerContact {

    private final AmqpContext context;
    private final MetadataChanges changes;
    private final Duration sessionTimeout;

    /** When the latest successful confirmation was requested. */
    private final AtomicLong confirmedNs;

    ControllerContact(AmqpContext context, MetadataChanges changes, Duration sessionTimeout) {
        this.context = context;
        this.changes = changes;
        this.sessionTimeout = sessionTimeout;
        this.confirmedNs = new AtomicLong(context.nowNs() - sessionTimeout.toNanos());
    }

    CompletableFuture<Void> confirm() {
        long requestedNs = context.nowNs();
        return changes.latest()
                .thenRun(() ->
                        confirmedNs.accumulateAndGet(requestedNs, (known, next) -> next - known > 0 ? next : known));
    }

    /** Whether a new connection can rely on the latest confirmation, which must last until the next one has completed. */
    boolean isFresh() {
        return ageNs() < sessionTimeout.toNanos() / 3;
    }

    private long ageNs() {
        return context.nowNs() - confirmedNs.get();
    }

    /** @throws AmqpException CONNECTION_FORCED, so that the client tries another broker */
    void require() {
        if (ageNs() >= sessionTimeout.toNanos() || !context.images().image().isAlive(context.self())) {
            throw ReplyCode.CONNECTION_FORCED.because(
                    "broker " + context.self() + " has lost contact with the controller");
        }
    }
}
