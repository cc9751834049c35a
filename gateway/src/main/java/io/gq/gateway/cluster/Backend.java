package io.gq.gateway.cluster;

import io.gq.core.security.SecurityServices;
import io.gq.core.service.ActivityService;
import io.gq.core.service.ConfigService;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.MaintenanceService;
import io.gq.core.service.OperationsService;
import io.gq.core.service.Services;
import io.gq.core.time.Scheduler;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * What the gateway and its protocols need from its broker. All services authorize their callers.
 *
 * @param producedBytes counts a batch that was written through the gateway
 * @param consumedBytes counts the records that a group has read through it
 * @param headerCheck throws what a leader would reject the broker headers of a batch with
 * @param workers a bounded pool
 * @param rounds runs a short step in the calling event loop's round
 * @param random cryptographically strong, because it generates passwords, and thread-safe
 */
public record Backend(
        Services services,
        SecurityServices security,
        OperationsService operations,
        ActivityService activity,
        MaintenanceService maintenance,
        ConfigService config,
        ExchangeService exchanges,
        IntConsumer producedBytes,
        LongConsumer consumedBytes,
        Consumer<ByteBuffer> headerCheck,
        Peers peers,
        Executor workers,
        Executor rounds,
        Scheduler scheduler,
        InstantSource clock,
        LongSupplier nanoTime,
        RandomGenerator random) {}
