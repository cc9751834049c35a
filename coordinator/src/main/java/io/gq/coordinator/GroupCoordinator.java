package io.gq.coordinator;

import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.TopicId;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.CommitOffsets;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.DeleteGroup;
import io.gq.proto.v1.StagedOffsets;
import io.gq.proto.v1.TransactionRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a shard of the coordinator. Every replica applies the shard's log and knows all groups; the one that leads also answers
 * consumers, removes those that fall silent, and shares out partitions.
 *
 * <p>Threads: one applies; calls and the clock come from any.
 */
public final class GroupCoordinator {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinator.class);

    private static final long SNAPSHOT_BYTES_MIN = 4 << 20;
    private static final Duration IDLE_KEPT = Duration.ofDays(7);

    private final GroupMachine machine = new GroupMachine();
    private final ShardLog log;
    private final Supplier<TopicCatalog> catalog;
    private final Features features;
    private final LongSupplier nanoTime;
    private final PauseGrace grace;
    private final ShardWriter writer;
    private final Sessions sessions;
    private final Heartbeats heartbeats;
    private final Handovers handovers;
    private final Plans plans;
    private final ClassicGroups classic;
    private final ConsumerHeartbeats consumers;
    private final ShareGroups shares;
    private final OffsetDeletion deletion;
    private final TransactionCoordinator transactions;
    private final TransactionalOffsets transactionalOffsets;
    private volatile @Nullable LogTime leading;

    /** Log time goes on from where it was when this replica became the leader. */
    private record LogTime(long fromMs, long sinceNs) {}

    public GroupCoordinator(
            ShardLog log,
            Supplier<TopicCatalog> catalog,
            TransactionCluster cluster,
            Scheduler scheduler,
            LongSupplier nanoTime,
            RandomGenerator random,
            GroupMetrics metrics) {
        this(log, catalog, cluster, scheduler, nanoTime, random, metrics, SNAPSHOT_BYTES_MIN);
    }

    GroupCoordinator(
            ShardLog log,
            Supplier<TopicCatalog> catalog,
            TransactionCluster cluster,
            Scheduler scheduler,
            LongSupplier nanoTime,
            RandomGenerator random,
            GroupMetrics metrics,
            long snapshotBytesMin) {
        this.log = log;
        this.catalog = catalog;
        this.features = () -> catalog.get().features().level();
        this.nanoTime = nanoTime;
        this.writer = new ShardWriter(machine, log, features, this::logTimeMs, random, snapshotBytesMin);
        this.grace = new PauseGrace(nanoTime);
        this.sessions = new Sessions(nanoTime);
        this.handovers = new Handovers(metrics, nanoTime);
        this.heartbeats = new Heartbeats(machine, writer, sessions, scheduler);
        this.plans = new Plans(machine, writer, catalog, scheduler, () -> leading != null);
        this.classic = new ClassicGroups(machine, machine::timeMs, features, writer, sessions, scheduler, random);
        this.consumers = new ConsumerHeartbeats(machine, writer, sessions, catalog, nanoTime);
        this.shares = new ShareGroups(machine, catalog, nanoTime);
        this.deletion = new OffsetDeletion(writer);
        this.transactions = new TransactionCoordinator(machine, writer, log, catalog, cluster, scheduler);
        this.transactionalOffsets =
                new TransactionalOffsets(machine, writer, log, this::committer, features, scheduler);
    }

    private long logTimeMs() {
        LogTime time = leading;
        return time == null
                ? machine.timeMs()
                : time.fromMs()
                        + Duration.ofNanos(nanoTime.getAsLong() - time.sinceNs())
                                .toMillis();
    }

    /** The groups as this replica knows them. */
    GroupMachine machine() {
        return machine;
    }

    /**
     * Applies a record of the shard's log.
     *
     * @throws io.gq.core.UnsupportedVersionException if a newer version wrote it: this replica goes no further
     */
    public void apply(long offset, ByteBuffer value) {
        GroupMachine.Step step = machine.apply(offset, value);
        writer.applied(step);
        if (leading != null) {
            step.group().ifPresent(group -> changed(group, step.event()));
            if (step.applied().transaction() != null) {
                transactions.changed(step.applied().transaction().getTransactionalId());
            }
        }
    }

    private void changed(String name, String event) {
        transactionalOffsets.changed(name);
        heartbeats.look(name);
        classic.look(name);
        if (machine.group(name).isEmpty()) {
            handovers.deleted(name);
        }
        machine.group(name).ifPresent(group -> {
            handovers.changed(group);
            if (!event.isEmpty()) {
                group.members().values().forEach(member -> sessions.expect(name, member));
            }
            if (group.stale()) {
                plans.planSoon(name, event);
            }
        });
    }

    /** This replica leads, and has applied everything that earlier leaders wrote. */
    public void lead() {
        sessions.clear();
        consumers.clear();
        shares.clear();
        handovers.begin(machine.groups());
        leading = new LogTime(machine.timeMs(), nanoTime.getAsLong());
        grace.reset();
        classic.lead();
        transactions.checkActive(logTimeMs());
        deletion.purgeDeletedTopics(machine.groups(), catalog.get());
        for (Group group : machine.groups()) {
            group.members().values().forEach(member -> sessions.heard(group.name(), member));
            classic.look(group.name());
            if (group.stale()) {
                plans.planSoon(group.name(), "");
            }
        }
    }

    /** This replica does not lead, or no longer. */
    public void follow() {
        if (leading != null) {
            leading = null;
            classic.refuse(notLeading());
            writer.stop();
            heartbeats.refuse(notLeading());
            transactions.follow(notLeading());
            transactionalOffsets.follow(notLeading());
        }
    }

    /** Removes silent members and aborts transactions that have timed out. Called every few hundred milliseconds. */
    public void removeSilent() {
        if (leading == null) {
            return;
        }
        transactions.checkActive(logTimeMs());
        if (!grace.tick()) {
            return;
        }
        shares.expireSessions();
        for (Sessions.Silent silent : sessions.expired()) {
            Sessions.Key key = silent.key();
            machine.group(key.group())
                    .map(group -> group.members().get(key.member()))
                    .ifPresentOrElse(
                            member -> ShardWriter.ignore(writer.remove(
                                    key.group(),
                                    key.member(),
                                    silent.lost()
                                            ? "lost its connection"
                                            : "sent no heartbeat for " + member.getSessionTimeoutMs() + " ms")),
                            () -> {
                                sessions.forget(key.group(), key.member());
                                consumers.forget(key);
                            });
        }
    }

    /** Takes new topics and partitions in, and forgets groups that nobody used for long. Now and then, and when topics have changed. */
    public void review() {
        if (leading == null) {
            return;
        }
        transactions.expireIdle(logTimeMs());
        TopicCatalog topics = catalog.get();
        deletion.purgeDeletedTopics(machine.groups(), topics);
        for (Group group : machine.groups()) {
            if (!group.members().isEmpty() && TargetPlanner.outgrown(group, topics)) {
                plans.planSoon(group.name(), "topics changed");
            }
            long idleBeforeMs = logTimeMs() - IDLE_KEPT.toMillis();
            if (group.idleSince(idleBeforeMs) && !group.name().startsWith(CoordinatorTopic.REDRIVE_PREFIX)) {
                LOG.info("consumer group expired group={} idleDays={}", group.name(), IDLE_KEPT.toDays());
                ShardWriter.ignore(writer.write(CoordinatorCommand.newBuilder()
                        .setDeleteGroup(
                                DeleteGroup.newBuilder().setGroup(group.name()).setIdleSinceMs(idleBeforeMs))));
            }
        }
    }

    // ---- what consumers ask

    /** Cancelling the answer says that the consumer's connection broke. */
    public CompletableFuture<GroupService.Assignment> heartbeat(GroupService.Heartbeat heartbeat) {
        requireConsumerGroup(heartbeat.group());
        CompletableFuture<GroupService.Assignment> answer = heartbeats.answer(heartbeat);
        handovers.reading(heartbeat.group(), heartbeat.reading());
        return answer;
    }

    public CompletableFuture<KafkaGroupService.HeartbeatResult> heartbeat(KafkaGroupService.Heartbeat heartbeat) {
        requireConsumerGroup(heartbeat.group());
        handovers.reading(heartbeat.group(), Objects.requireNonNullElse(heartbeat.owned(), List.of()));
        return consumers.heartbeat(heartbeat);
    }

    public TransactionCoordinator transactions() {
        requireLeading();
        return transactions;
    }

    /** The transactional ids as this replica knows them, even if it does not lead. */
    public List<TransactionRecord> transactionRecords() {
        return transactions.list();
    }

    /** What transactions have staged, as this replica knows it. */
    public List<StagedOffsets> stagedOffsets() {
        return machine.staged().all();
    }

    public TransactionalOffsets transactionalOffsets() {
        requireLeading();
        return transactionalOffsets;
    }

    public ShareGroups shares() {
        requireLeading();
        return shares;
    }

    public CompletableFuture<Void> leave(String group, String member, String instance) {
        requireLeading();
        return classic.leave(group, member, instance);
    }

    public CompletableFuture<Void> leave(String group, String member) {
        requireLeading();
        classic.leave(group, member);
        return writer.remove(group, member, "left").thenAccept(Applied::orThrow);
    }

    public CompletableFuture<ClassicGroupService.Joined> join(ClassicGroupService.Join join) {
        requireConsumerGroup(join.group());
        return classic.join(join);
    }

    public String reserveMemberId(ClassicGroupService.Join join) {
        requireConsumerGroup(join.group());
        return classic.reserveId(join);
    }

    /** See {@link ClassicGroupService#sync}. */
    public CompletableFuture<ByteBuffer> sync(
            Membership member, String type, String protocol, Map<String, ByteBuffer> assignments) {
        requireLeading();
        CompletableFuture<ByteBuffer> answer = classic.sync(member, type, protocol, assignments);
        if (leading == null) {
            answer.completeExceptionally(notLeading()); // replaced meanwhile: nobody would answer
        }
        return answer;
    }

    /** @throws BrokerException if the member has to join again */
    public void heartbeat(Membership member) {
        requireLeading();
        classic.heartbeat(member);
    }

    /** See {@link KafkaGroupService#commit}. */
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Membership member, List<GroupService.Offset> offsets) {
        requireLeading();
        Checks.commitSize(offsets);
        Membership checked = committer(member);
        return store(checked.group(), checked.member(), checked.generation(), offsets);
    }

    /**
     * Returns the membership under which the caller commits. A consumer that assigns its own partitions has no epoch but may send a member id,
     * so that id is dropped if the group has no members.
     */
    private Membership committer(Membership caller) {
        requireConsumerGroup(caller.group());
        GroupState state = classic.state(caller.group());
        Group group = state.group();
        if (caller.generation() < 0
                && (caller.member().isEmpty() || group.members().isEmpty())) {
            return new Membership(caller.group(), "", "", caller.generation());
        }
        if (group.classic() || !group.members().containsKey(caller.member())) {
            sessions.heard(caller.group(), state.member(caller));
        } else if (caller.generation() > group.epoch()) {
            throw Refusals.staleEpoch(caller.group(), caller.generation()).asException();
        }
        return caller;
    }

    public CompletableFuture<List<@Nullable BrokerException>> commit(
            String group, String member, int epoch, List<GroupService.Offset> offsets) {
        requireConsumerGroup(group);
        List<GroupService.Offset> valid =
                offsets.stream().map(GroupService.Offset::rejectSentinel).toList();
        if (LostCommits.find(machine.orEmpty(group), member, valid, catalog.get())
                .isEmpty()) {
            return store(group, member, epoch, valid);
        }
        // A replaced leader lacks recent commits too.
        return known(group).thenCompose(current -> {
            LostCommits.find(current, member, valid, catalog.get()).ifPresent(loss -> {
                throw loss;
            });
            return store(group, member, epoch, valid);
        });
    }

    private CompletableFuture<List<@Nullable BrokerException>> store(
            String group, String member, int epoch, List<GroupService.Offset> offsets) {
        CommitOffsets commit = OffsetCommit.of(group, member, epoch, offsets, features);
        CoordinatorCommand.Builder command = CoordinatorCommand.newBuilder().setCommitOffsets(commit);
        if (OffsetCommit.hasDetails(commit)) {
            command.setNeedsFeatureLevel(Feature.COMMIT_DETAILS.level());
        }
        return writer.write(command).thenApply(applied -> OffsetCommit.results(offsets, applied.orThrow()));
    }

    /** Like {@link #committed}, but first waits for the transactions that have staged offsets, and leaves out sentinels. */
    public CompletableFuture<List<GroupService.Offset>> stableOffsets(String group) {
        return known(group)
                .thenCompose(found -> transactionalOffsets.awaitStable(group))
                .thenApply(done -> Descriptions.positions(machine.orEmpty(group)));
    }

    public CompletableFuture<List<GroupService.Offset>> committed(String group) {
        return known(group).thenApply(Descriptions::offsets);
    }

    public CompletableFuture<GroupService.Description> describe(String group) {
        return known(group)
                .thenApply(found -> found.classic()
                        ? Descriptions.ofClassic(
                                found,
                                catalog.get(),
                                Duration.ofMillis(Math.max(0, logTimeMs() - classic.assignedMs(found))))
                        : Descriptions.of(found, logTimeMs()));
    }

    public CompletableFuture<GroupView> view(String group) {
        return shares().view(group)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> knownState(group).thenApply(state -> GroupViews.of(state, true)));
    }

    /**
     * The groups as this replica knows them, even if it does not lead.
     *
     * @param inShard whether a group belongs to this shard
     */
    public List<GroupView> views(Predicate<String> inShard) {
        List<GroupView> views = new ArrayList<>(shares.views(inShard));
        for (Group group : machine.groups()) {
            GroupState state = classic.state(group.name());
            if (state.stored()) {
                views.add(GroupViews.of(state, false));
            }
        }
        return views;
    }

    /** See {@link KafkaGroupService#deleteOffsets}. */
    public CompletableFuture<Set<TopicId>> deleteOffsets(String group, List<GroupService.Partitions> partitions) {
        return known(group).thenCompose(found -> deletion.delete(found, catalog.get(), partitions));
    }

    private CompletableFuture<Group> known(String name) {
        return knownState(name).thenApply(GroupState::group);
    }

    /** A leader that was replaced without knowing would answer from the past. */
    private CompletableFuture<GroupState> knownState(String name) {
        requireLeading();
        return log.barrier().thenApply(done -> {
            GroupState state = classic.state(name);
            if (!state.stored()) {
                throw (shares.exists(name) ? Refusals.shareGroup(name) : Refusals.unknownGroup(name)).asException();
            }
            return state;
        });
    }

    public List<GroupService.Listed> list() {
        requireLeading();
        List<GroupService.Listed> listed = new ArrayList<>();
        for (Group group : machine.groups()) {
            listed.add(Descriptions.listed(group));
        }
        return listed;
    }

    /** What each group has committed, including sentinels, as this replica knows it. */
    public Map<String, List<GroupService.Offset>> offsets() {
        Map<String, List<GroupService.Offset>> offsets = new HashMap<>();
        machine.groups().forEach(group -> offsets.put(group.name(), Descriptions.offsets(group)));
        return offsets;
    }

    public CompletableFuture<Void> delete(String group) {
        return delete(group, "");
    }

    /** @param expectedId that of {@code Identity.ofGroup}, or empty for any offsets */
    public CompletableFuture<Void> delete(String group, String expectedId) {
        requireLeading();
        CoordinatorCommand.Builder command = CoordinatorCommand.newBuilder();
        DeleteGroup.Builder deletion = DeleteGroup.newBuilder().setGroup(group);
        if (!expectedId.isEmpty() && catalog.get().features().has(Feature.NAMED_IDENTITIES)) {
            command.setNeedsFeatureLevel(Feature.NAMED_IDENTITIES.level());
            deletion.setExpectedId(expectedId);
        }
        return writer.write(command.setDeleteGroup(deletion)).thenAccept(Applied::orThrow);
    }

    private void requireConsumerGroup(String group) {
        requireLeading();
        if (machine.group(group).isEmpty() && shares.exists(group)) {
            throw new BrokerException(
                    ErrorCode.PROTOCOL_MISMATCH,
                    "Group '" + group + "' is a share group, not a consumer group. Use another group id.");
        }
    }

    private void requireLeading() {
        if (leading == null) {
            throw notLeading();
        }
    }

    private static BrokerException notLeading() {
        return new BrokerException(ErrorCode.NOT_LEADER, "This broker is not the group's coordinator.");
    }
}
