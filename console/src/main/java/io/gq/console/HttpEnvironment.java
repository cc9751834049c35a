package io.gq.console;

import io.gq.core.NodeId;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.ByteBudget;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the HTTP listener needs from its broker to serve the API.
 *
 * @param clusterId empty until the broker has joined its cluster
 * @param secrets cryptographically strong and thread-safe
 * @param workers runs the handlers
 * @param loops runs the short steps of a small write on the broker's event loops
 * @param fetchBudget bounds the large responses that are not yet written
 */
public record HttpEnvironment(
        NodeId node,
        Supplier<String> clusterId,
        SecurityServices security,
        ClientConnections connections,
        Quotas quotas,
        LongSupplier nanoTime,
        RandomGenerator secrets,
        Executor workers,
        Executor loops,
        ByteBudget fetchBudget) {}
