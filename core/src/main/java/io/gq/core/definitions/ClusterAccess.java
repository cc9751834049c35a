package io.gq.core.definitions;

import io.gq.core.security.Acl;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.UserDescription;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The calls that exporting and applying make, on behalf of one caller. Implementations are thread-safe and do not block. A call reports a
 * failure as a {@link io.gq.core.BrokerException}, either thrown or in its result.
 */
public interface ClusterAccess {

    /** @param principal such as {@code user:alice} */
    record Caller(String principal, SecurityMode mode) {}

    /**
     * @param config the effective settings
     * @param loading whether it is being restored, imported or mirrored
     */
    record Topic(String name, int partitions, int replicas, Map<String, String> config, boolean loading) {}

    /** Returns the current time. With this default, every schedule's start counts as a future one. */
    default Instant now() {
        return Instant.EPOCH;
    }

    CompletableFuture<Caller> caller();

    CompletableFuture<List<UserDescription>> users();

    /** Lists the topics that the caller may describe, without internal ones. */
    CompletableFuture<List<Topic>> topics();

    CompletableFuture<List<QueueEntry>> queues();

    CompletableFuture<List<RouteEntry>> routes();

    CompletableFuture<List<ScheduleEntry>> schedules(String topic);

    /** Returns false only if the topic has no schedule without a name. It may stop searching after a page of delayed records. */
    default CompletableFuture<Boolean> mayHaveUnnamedSchedules(String topic) {
        return CompletableFuture.completedFuture(true);
    }

    CompletableFuture<List<Acl>> acls();

    /** Returns the topic that {@link #createTopic} would create. Changes nothing. */
    CompletableFuture<Topic> previewTopic(TopicEntry topic);

    /** Checks a route's conditions and the caller's permissions as far as possible. Its topics need not exist. Changes nothing. */
    CompletableFuture<?> checkRoute(RouteEntry route);

    CompletableFuture<?> createTopic(TopicEntry topic);

    CompletableFuture<?> alterTopic(String name, Map<String, String> set, List<String> unset);

    CompletableFuture<?> addPartitions(String name, int partitions);

    CompletableFuture<?> deleteTopic(String name);

    /** Also creates a missing dead-letter topic, as {@link #createRoute} and {@link #alterRoute} do. None of them pauses. */
    CompletableFuture<?> createQueue(QueueEntry queue);

    /** Keeps the queue paused or running, as {@link #alterRoute} and {@link #putSchedule} do. */
    CompletableFuture<?> alterQueue(QueueEntry queue);

    CompletableFuture<?> pauseQueue(String name, boolean paused);

    CompletableFuture<?> deleteQueue(String name);

    CompletableFuture<?> createRoute(RouteEntry route);

    CompletableFuture<?> alterRoute(RouteEntry route);

    CompletableFuture<?> pauseRoute(String name, boolean paused);

    CompletableFuture<?> deleteRoute(String name);

    CompletableFuture<?> putSchedule(ScheduleEntry schedule);

    CompletableFuture<?> pauseSchedule(String topic, String name, boolean paused);

    CompletableFuture<?> deleteSchedule(String topic, String name);

    CompletableFuture<?> createAcls(List<Acl> acls);

    CompletableFuture<?> deleteAcls(List<Acl> acls);

    /** With this default, the cluster has no exchanges and rejects their changes. */
    default ExchangeAccess exchanges() {
        return ExchangeAccess.NONE;
    }
}
