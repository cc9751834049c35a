package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.GroupSettings;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Offsets and administration for Kafka's groups of every type, and the heartbeat of its consumer protocol (KIP-848).
 *
 * <p>Unless stated otherwise, this broker must be the group's coordinator. A method reports a failure as a {@link BrokerException}, either
 * thrown or in its result. Every call is safe to retry. Thread-safe; no method blocks.
 */
public interface KafkaGroupService {

    int JOIN_EPOCH = 0;
    int LEAVE_EPOCH = -1;
    /** A static member stops, but keeps its partitions until its session expires. */
    int TEMPORARY_LEAVE_EPOCH = -2;

    /**
     * A null component is unchanged since the member's previous heartbeat.
     *
     * @param instance may be empty after a static member has joined
     * @param consumer an empty rack is unchanged
     * @param rebalanceTimeout how long the member may take to revoke a partition
     * @param owned the partitions that the member reads
     */
    record Heartbeat(
            String group,
            String member,
            String instance,
            int epoch,
            GroupService.Consumer consumer,
            @Nullable Duration rebalanceTimeout,
            @Nullable List<String> topics,
            @Nullable String pattern,
            @Nullable String assignor,
            @Nullable List<GroupService.Partitions> owned) {}

    /**
     * @param interval the time until the next heartbeat
     * @param assignment null if unchanged
     */
    record HeartbeatResult(
            int epoch, Duration interval, @Nullable List<GroupService.Assigned> assignment) {}

    /** Returns the broker that coordinates the group, which need not exist. Any broker serves this. */
    NodeId coordinator(Principal principal, String group);

    /** Responds without waiting for an assignment. After UNKNOWN_MEMBER or STALE_MEMBER_EPOCH, the member must rejoin. */
    CompletableFuture<HeartbeatResult> heartbeat(Principal principal, Heartbeat heartbeat);

    /**
     * @param member with its generation or member epoch; -1 commits to a group without members, whatever the member id
     * @return for each offset null on success, or MEMBER_FENCED if the member does not own the partition
     */
    CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, ClassicGroupService.Membership member, List<GroupService.Offset> offsets);

    /** Returns the committed offsets and sentinels of the topics that still exist; none if the group does not exist. */
    CompletableFuture<List<GroupService.Offset>> committed(Principal principal, String group);

    /** Deletes committed offsets. Returns the topics that were skipped because a member subscribes to them. */
    CompletableFuture<Set<TopicId>> deleteOffsets(
            Principal principal, String group, List<GroupService.Partitions> partitions);

    CompletableFuture<GroupView> describe(Principal principal, String group);

    /**
     * Returns this broker's part of a list that the caller merges from all brokers: the groups of the shards that it leads, or led a few
     * seconds ago. Fails with a retriable code if the merged list could be incomplete.
     */
    CompletableFuture<List<GroupView>> listRecentlyLed(Principal principal);

    /** Returns the groups that this broker coordinates, without confirming that it still does. */
    List<GroupView> list(Principal principal);

    /** Deletes a group without members, with its offsets or queues. Its settings remain. */
    CompletableFuture<Void> delete(Principal principal, String group);

    /** Any broker serves this, and the group need not exist. */
    GroupSettings settings(Principal principal, String group);

    /** Any broker serves this, and the group need not exist. */
    CompletableFuture<Void> alterSettings(
            Principal principal, String group, Map<String, String> set, List<String> unset, boolean validateOnly);
}
