package io.gq.kafka.net;

import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuthenticationService;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ProcessBudgets;
import io.gq.kafka.api.KafkaMetrics;
import io.gq.kafka.security.PendingLogins;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * What all connections of a broker share.
 *
 * @param rounds runs short handlers without waking another thread
 * @param largeFrames for large requests, until they are charged to the produce budget or have their response
 * @param produceBytesMax of one connection's unacknowledged Produce requests
 */
public record ConnectionEnvironment(
        LongSupplier nanoTime,
        InstantSource clock,
        Executor rounds,
        Executor workers,
        ProcessBudgets budgets,
        ByteBudget largeFrames,
        LongSupplier produceBytesMax,
        AuthenticationService authentication,
        PendingLogins pendingLogins,
        ClientConnections connections,
        Quotas quotas,
        FileSender files,
        KafkaMetrics metrics) {}
