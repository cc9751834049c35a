package io.gq.amqp.net;

import io.gq.amqp.service.AmqpService;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuthenticationService;
import io.gq.core.service.ByteBudget;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * What the broker provides to its AMQP connections.
 *
 * @param rounds runs short steps on the calling event loop's thread
 * @param workers runs what may take longer
 * @param published the broker's budget for messages that are not stored yet
 * @param held the budget for incomplete messages and open transactions, which only their clients can free
 * @param handshakeTimeout for TLS, and for the login that follows
 */
public record AmqpEnvironment(
        AmqpService service,
        LongSupplier nanoTime,
        Scheduler scheduler,
        Executor rounds,
        Executor workers,
        AuthenticationService authentication,
        ClientConnections connections,
        Quotas quotas,
        ByteBudget published,
        ByteBudget held,
        int messageBytesMax,
        Duration handshakeTimeout,
        AmqpMetrics metrics) {}
