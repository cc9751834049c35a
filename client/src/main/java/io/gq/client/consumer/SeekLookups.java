package io.gq.client.consumer;

import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the offsets of partitions that are to be read from an end or from a time on. Guarded by the {@link Fetcher}'s monitor. */
final class SeekLookups {

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

    private final ClientRuntime runtime;
    private final ReadLevel level;
    private final Isolation isolation;
    private final Object monitor;
    private final FetchFailures failures;
    private final Runnable pump;

    /**
     * @param monitor the fetcher's; whoever waits at it is told of each answer
     * @param pump soon asks for what can be asked for by then; called without the monitor
     */
    SeekLookups(
            ClientRuntime runtime,
            ReadLevel level,
            Isolation isolation,
            Object monitor,
            FetchFailures failures,
            Runnable pump) {
        this.runtime = runtime;
        this.level = level;
        this.isolation = isolation;
        this.monitor = monitor;
        this.failures = failures;
        this.pump = pump;
    }

    /** Asks for those that need it and are not being looked up. */
    void start(Collection<PartitionFetch> partitions) {
        Map<TopicPartition, At> wanted = new HashMap<>();
        Map<TopicPartition, PartitionFetch> sought = new HashMap<>();
        for (PartitionFetch partition : partitions) {
            At at = partition.seekTo;
            if (at != null && !partition.lookingUp && partition.failure == null) {
                partition.lookingUp = true;
                wanted.put(partition.topicPartition, at);
                sought.put(partition.topicPartition, partition);
            }
        }
        if (wanted.isEmpty()) {
            return;
        }
        OffsetLookup.start(runtime, wanted, level, isolation, LOOKUP_TIMEOUT).forEach((tp, future) -> {
            PartitionFetch partition = Objects.requireNonNull(sought.get(tp));
            int asOf = partition.seeks;
            Futures.whenDone(future, (offset, failure) -> lookedUp(partition, asOf, offset, failure));
        });
    }

    private void lookedUp(
            PartitionFetch partition, int asOf, @Nullable FoundOffset offset, @Nullable Throwable failure) {
        synchronized (monitor) {
            partition.lookingUp = false;
            if (partition.seeks != asOf) {
                // a later seek decides
            } else if (offset != null) {
                partition.seekTo = null;
                partition.position = offset.offset();
                partition.fetchOffset = offset.offset();
            } else if (failure != null) {
                failures.fail(partition, Errors.fromCall("list offsets of " + partition.topicPartition, failure));
            }
            monitor.notifyAll();
        }
        pump.run(); // once, after all that were found by the same answer
    }
}
