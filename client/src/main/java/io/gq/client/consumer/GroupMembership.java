package io.gq.client.consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.GroupCalls;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AssignedPartitions;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.GroupPartitions;
import io.gq.proto.v1.GroupSubscription;
import io.gq.proto.v1.LeaveGroupRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a consumer in its group, however long the application takes between two polls, and knows what it is to read. One heartbeat waits at the
 * coordinator all the time, so news come at once. Safe for use by many threads.
 */
final class GroupMembership implements OffsetCommits.Member {

    private static final Logger LOG = LoggerFactory.getLogger(GroupMembership.class);
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration FOR_EVER = Duration.ofDays(365);

    private final ClientRuntime runtime;
    private final String group;
    private final String memberId;
    private final GroupSubscription subscription;
    private final GroupConfig config;
    private final GroupCalls calls;
    private final Runnable news;
    private final OffsetCommits commits = new OffsetCommits(this);

    @GuardedBy("this")
    private int epoch;

    /** Grows when the consumer had to join anew: what it read before may be others'. */
    @GuardedBy("this")
    private int joins = 1;

    /** What the coordinator wants this consumer to read, with how many partitions the topic had when the group got it. */
    @GuardedBy("this")
    private final Map<TopicPartition, Integer> wanted = new HashMap<>();

    @GuardedBy("this")
    private final Set<TopicPartition> reading = new HashSet<>();

    @GuardedBy("this")
    private final Set<TopicPartition> stopping = new HashSet<>();

    @GuardedBy("this")
    private final Map<String, ByteString> topicIds = new HashMap<>();

    /** The topic of each partition when it was taken up. Its name may be another topic's by now, for which no offset of the old one may count. */
    @GuardedBy("this")
    private final Map<TopicPartition, ByteString> readAs = new HashMap<>();

    @GuardedBy("this")
    private @Nullable GqException failure;

    @GuardedBy("this")
    private boolean left;

    @GuardedBy("this")
    private long polledNanos;

    /** The application has not polled for too long: out of the group until it does. */
    @GuardedBy("this")
    private boolean resting;

    @GuardedBy("this")
    private @Nullable CompletableFuture<GroupHeartbeatResponse> heartbeat;

    /**
     * What a consumer is to do.
     *
     * @param joins differs from before: it was thrown out and is in again
     * @param reading with how many partitions the topic had at first
     * @param stopping to be given up, and named to {@link #stopped} then
     */
    record Task(int joins, Map<TopicPartition, Integer> reading, Set<TopicPartition> stopping) {}

    /** @param news called when there is another task; must be quick */
    GroupMembership(
            ClientRuntime runtime,
            String group,
            String memberId,
            GroupSubscription subscription,
            GroupConfig config,
            Runnable news) {
        this.runtime = runtime;
        this.group = group;
        this.memberId = memberId;
        this.subscription = subscription;
        this.config = config;
        this.calls = new GroupCalls(runtime, group);
        this.news = news;
    }

    void start() {
        polled();
        beat();
    }

    /** The application asks for records. */
    void polled() {
        boolean back;
        synchronized (this) {
            polledNanos = now();
            back = resting;
            resting = false;
        }
        if (back) {
            beat();
        }
    }

    private long now() {
        return runtime.outside().nanoTime().getAsLong();
    }

    /** Gives everything up where the application stands still, if it has set a limit. */
    private boolean rests() {
        Duration limit = config.progress();
        synchronized (this) {
            if (resting || limit == null || now() - polledNanos < limit.toNanos()) {
                return resting;
            }
            LOG.warn("poll interval exceeded, partitions revoked group={} member={} limit={}", group, memberId, limit);
            resting = true;
            begin();
        }
        Futures.whenDone(
                calls.leave(
                        LeaveGroupRequest.newBuilder()
                                .setGroup(group)
                                .setMemberId(memberId)
                                .build(),
                        runtime.config().requestTimeout()),
                (gone, failure) -> {});
        return true;
    }

    /** As a member that was not there before. */
    @GuardedBy("this")
    private void begin() {
        epoch = 0;
        joins++;
        wanted.clear();
        reading.clear();
        stopping.clear();
        readAs.clear();
    }

    /** @throws GqException why this consumer is not in the group and will not be */
    synchronized Task task() {
        if (failure != null) {
            throw failure;
        }
        Map<TopicPartition, Integer> reads = new HashMap<>();
        for (TopicPartition tp : reading) {
            reads.put(tp, wanted.getOrDefault(tp, Integer.MAX_VALUE));
        }
        return new Task(joins, reads, Set.copyOf(stopping));
    }

    /** The consumer has finished with partitions that it was to give up. */
    void stopped(Collection<TopicPartition> partitions) {
        synchronized (this) {
            if (!stopping.removeAll(partitions)) {
                return;
            }
            readAs.keySet().removeAll(partitions);
        }
        beat(); // others wait for them
    }

    /** Begins a heartbeat in the place of the one that waits. */
    private void beat() {
        CompletableFuture<GroupHeartbeatResponse> before;
        CompletableFuture<GroupHeartbeatResponse> call;
        if (rests()) {
            return;
        }
        synchronized (this) {
            if (left || failure != null) {
                return;
            }
            before = heartbeat;
            call = calls.heartbeat(
                    heartbeatRequest(), FOR_EVER, WAIT.plus(runtime.config().requestTimeout()));
            heartbeat = call;
        }
        if (before != null) {
            before.cancel(false);
        }
        Futures.whenDone(call, (answer, reason) -> answered(call, answer, reason));
    }

    @GuardedBy("this")
    private GroupHeartbeatRequest heartbeatRequest() {
        GroupHeartbeatRequest.Builder request = GroupHeartbeatRequest.newBuilder()
                .setGroup(group)
                .setMemberId(memberId)
                .setInstanceId(config.instanceId())
                .setEpoch(epoch)
                .setClientId(runtime.config().clientName())
                .setRack(config.rack())
                .addAllReading(byTopic(reading))
                .addAllStopping(byTopic(stopping))
                .setSessionMs((int) config.session().toMillis())
                .setWaitMs((int) waitMax().toMillis());
        if (epoch == 0) {
            request.setSubscription(subscription);
        }
        return request.build();
    }

    private Duration waitMax() {
        Duration limit = config.progress();
        return limit == null || limit.compareTo(WAIT) > 0 ? WAIT : limit;
    }

    @GuardedBy("this")
    private List<GroupPartitions> byTopic(Set<TopicPartition> partitions) {
        Map<String, GroupPartitions.Builder> byTopic = new LinkedHashMap<>();
        for (TopicPartition tp : partitions) {
            byTopic.computeIfAbsent(
                            tp.topic(), name -> GroupPartitions.newBuilder().setTopicId(id(name)))
                    .addPartitions(tp.partition());
        }
        return byTopic.values().stream().map(GroupPartitions.Builder::build).toList();
    }

    private synchronized ByteString id(String topic) {
        return Objects.requireNonNull(topicIds.get(topic), topic);
    }

    private void answered(
            CompletableFuture<GroupHeartbeatResponse> call,
            @Nullable GroupHeartbeatResponse answer,
            @Nullable Throwable reason) {
        boolean changed;
        synchronized (this) {
            if (call != heartbeat || left) {
                return;
            }
            heartbeat = null;
            changed = answer == null
                    ? refused(Errors.fromCall("heartbeat", Objects.requireNonNull(reason)))
                    : take(answer);
        }
        if (changed) {
            news.run();
        }
        beat();
    }

    @GuardedBy("this")
    private boolean refused(GqException reason) {
        if (reason.code() == ErrorCode.UNKNOWN_MEMBER) {
            LOG.warn("removed from the group, rejoining group={} member={}", group, memberId);
            begin();
        } else {
            failure = reason;
        }
        return true;
    }

    @GuardedBy("this")
    private boolean take(GroupHeartbeatResponse answer) {
        epoch = answer.getEpoch();
        Map<TopicPartition, Integer> now = new HashMap<>();
        for (AssignedPartitions topic : answer.getPartitionsList()) {
            topicIds.put(topic.getName(), topic.getTopicId());
            topic.getPartitionsList()
                    .forEach(p -> now.put(new TopicPartition(topic.getName(), p), topic.getFirstPartitions()));
        }
        Set<TopicPartition> before = Set.copyOf(reading);
        wanted.clear();
        wanted.putAll(now);
        for (TopicPartition tp : before) {
            if (!now.containsKey(tp) || !id(tp.topic()).equals(readAs.get(tp))) {
                reading.remove(tp);
                stopping.add(tp);
            }
        }
        for (TopicPartition tp : now.keySet()) {
            if (!stopping.contains(tp) && reading.add(tp)) {
                readAs.put(tp, id(tp.topic()));
            }
        }
        return !reading.equals(before);
    }

    /**
     * Commits offsets, of all partitions in one, after what was committed before.
     *
     * @return fails with {@link GqException}: that of the first partition that was refused
     */
    CompletableFuture<Void> commit(Map<TopicPartition, CommittedOffset> offsets, Duration timeout) {
        return commits.add(offsets, timeout);
    }

    OffsetCommits commits() {
        return commits;
    }

    /**
     * Builds a commit for a transaction to send.
     *
     * @param joined the value of {@link #joins} when the records were read
     */
    synchronized CommitGroupOffsetsRequest commitRequest(int joined, Map<TopicPartition, Long> offsets) {
        CommitGroupOffsetsRequest.Builder request = request();
        offsets.forEach((tp, offset) -> {
            GroupOffset.Builder named = named(tp);
            if (named == null || joined != joins) {
                throw new GqException(ErrorCode.MEMBER_FENCED, "cannot commit: " + tp + " is not assigned to " + this);
            }
            request.addOffsets(named.setOffset(offset));
        });
        return request.build();
    }

    @Override
    public synchronized int joins() {
        return joins;
    }

    @Override
    public synchronized CommitGroupOffsetsRequest.Builder request() {
        return CommitGroupOffsetsRequest.newBuilder()
                .setGroup(group)
                .setMemberId(memberId)
                .setEpoch(epoch);
    }

    @Override
    public synchronized GroupOffset.@Nullable Builder named(TopicPartition partition) {
        ByteString id = readAs.get(partition);
        return id == null
                ? null
                : GroupOffset.newBuilder()
                        .setTopicId(id)
                        .setName(partition.topic())
                        .setPartition(partition.partition());
    }

    @Override
    public CompletableFuture<CommitGroupOffsetsResponse> send(CommitGroupOffsetsRequest request, Duration timeout) {
        return calls.commit(request, timeout);
    }

    /** Where the group has got to; partitions of which nothing was committed are missing. */
    CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(Duration timeout) {
        return calls.committed(timeout).thenApply(this::offsets);
    }

    private synchronized Map<TopicPartition, CommittedOffset> offsets(CommittedGroupOffsetsResponse answer) {
        Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
        for (GroupOffset offset : answer.getOffsetsList()) {
            TopicPartition tp = new TopicPartition(offset.getName(), offset.getPartition());
            if (offset.getTopicId().equals(readAs.get(tp))) {
                offsets.put(tp, new CommittedOffset(offset.getOffset(), offset.getMetadata()));
            }
        }
        return offsets;
    }

    /** Gives everything up. A static member only falls silent: it keeps its partitions while it restarts. */
    CompletableFuture<?> leave(Duration timeout) {
        CompletableFuture<GroupHeartbeatResponse> waiting;
        synchronized (this) {
            left = true;
            waiting = heartbeat;
            heartbeat = null;
        }
        CompletableFuture<?> gone = config.instanceId().isEmpty()
                ? calls.leave(
                        LeaveGroupRequest.newBuilder()
                                .setGroup(group)
                                .setMemberId(memberId)
                                .build(),
                        timeout)
                : CompletableFuture.completedFuture(null);
        if (waiting != null) {
            waiting.cancel(false);
        }
        return gone;
    }

    /** Whether the coordinator has confirmed the membership. */
    synchronized boolean admitted() {
        return epoch > 0;
    }

    /** As names in messages. */
    @Override
    public String toString() {
        return group + "/" + memberId;
    }
}
