package io.gq.client.consumer;

import io.gq.client.RecordInterceptor;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Interception;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.GroupSubscription;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's subscription to a group, and the handlers that process it. It is inactive until {@link #join}. Only
 * {@link #drain} and {@link #close} may be called from other threads.
 */
final class Subscription {

    private final ClientRuntime runtime;
    private final ConsumerConfig config;
    private final GroupConfig groupConfig;
    private final Fetcher fetcher;
    private final StartPoint start;
    private @Nullable GroupReading group;
    private String subscribedGroup = "";
    private volatile @Nullable HandlerRun handlers;

    Subscription(
            ClientRuntime runtime, ConsumerConfig config, GroupConfig groupConfig, Fetcher fetcher, StartPoint start) {
        this.runtime = runtime;
        this.config = config;
        this.groupConfig = groupConfig;
        this.fetcher = fetcher;
        this.start = start;
    }

    void join(String groupName, GroupSubscription topics, RebalanceListener listener) {
        if (group != null) {
            throw new IllegalStateException("the consumer is already in a group");
        }
        GroupMembership membership =
                new GroupMembership(runtime, groupName, newMemberId(), topics, groupConfig, fetcher::interrupt);
        fetcher.followGroup();
        fetcher.assign(Set.of(), Set.of(), new At.Earliest());
        subscribedGroup = groupName;
        group = new GroupReading(runtime, config, groupConfig, fetcher, membership, start, listener);
        membership.start();
    }

    private String newMemberId() {
        return new UUID(
                        runtime.outside().random().nextLong(),
                        runtime.outside().random().nextLong())
                .toString();
    }

    boolean active() {
        return group != null;
    }

    GroupReading joined() {
        GroupReading joined = group;
        if (joined == null) {
            throw new IllegalStateException("the consumer is not in a group; subscribe before committing");
        }
        return joined;
    }

    CommitGroupOffsetsRequest transactionalCommit(Map<TopicPartition, Long> offsets) {
        GroupReading reading = joined();
        if (!groupConfig.commitInterval().isZero()) {
            throw new IllegalStateException("commitInterval: " + groupConfig.commitInterval()
                    + " (expected: zero, because automatic commits would bypass the transaction)");
        }
        return reading.transactionalCommit(offsets);
    }

    void run(Consumer consumer, RecordHandler handler) {
        if (groupConfig.commitInterval().isZero()) {
            throw new IllegalStateException(
                    "commit interval: 0 (expected: > 0, because handlers rely on automatic commits)");
        }
        if (handlers != null) {
            throw new IllegalStateException("the consumer already has a handler");
        }
        joined().handledBy(finished -> {
            HandlerRun begun = new HandlerRun(
                    runtime, fetcher, intercepted(handler), groupConfig, finished, config.pollRecordsMax());
            handlers = begun;
            return begun;
        });
        Objects.requireNonNull(handlers).run(consumer);
    }

    private RecordHandler intercepted(RecordHandler handler) {
        RecordInterceptor interceptor = runtime.interceptor();
        return interceptor == null
                ? handler
                : record -> Interception.process(
                        record.topic(),
                        () -> interceptor.onProcess(record, subscribedGroup, 0),
                        () -> handler.handle(record),
                        () -> null);
    }

    /** @param wakeup ends the poll that {@link #run} may be blocked in */
    boolean drain(Duration timeout, Runnable wakeup) throws InterruptedException {
        HandlerRun running = handlers;
        if (running == null) {
            return true;
        }
        running.stop();
        wakeup.run();
        return running.awaitEnd(timeout);
    }

    void close() {
        GroupReading joined = group;
        if (joined != null) {
            joined.close();
        }
    }
}
