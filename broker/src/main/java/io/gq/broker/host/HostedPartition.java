package io.gq.broker.host;

import io.gq.broker.scrub.ScrubTarget;
import io.gq.broker.wire.ReadOnly;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NotLeaderException;
import io.gq.core.QueueId;
import io.gq.core.TopicPartition;
import io.gq.core.activity.RetentionHold;
import io.gq.core.half.HalfMessageId;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Outcome;
import io.gq.core.service.DryRun;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.content.IdMaintenance;
import io.gq.partition.leader.delay.DelayReader;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.leader.load.LoadProposer;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.leader.route.RouteLedger;
import io.gq.partition.leader.tier.TierLeader;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.log.LogScrub;
import io.gq.partition.machine.LeadershipListener;
import io.gq.partition.machine.PartitionExport;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.machine.TieredLog;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.half.HalfState;
import io.gq.partition.state.producer.ProducerState;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAccumulator;
import org.jspecify.annotations.Nullable;

/** A replica of a partition that is open on this node, with everything that serves it. Safe for use by many threads. */
public final class HostedPartition implements ScrubTarget, CompactionDuty.Target {

    private static final long APPLIED_ANEW_MAX = 50_000;
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofSeconds(30);

    /** Everything through which the replica can be changed. A {@linkplain #readOnly view} has none. */
    private record Writers(
            PartitionStateMachine machine,
            PartitionAppender appender,
            RetentionProposer retention,
            CompactionProposer compaction,
            DelayedDispatcher deliveries,
            HalfMessageLeader halfMessages,
            RouteLedger routes,
            IdMaintenance ids,
            LoadProposer loads) {}

    private final GroupId id;
    private final TopicPartition name;
    private final GroupReplica group;
    private final PartitionStateMachine machine;
    private final @Nullable Writers writers;
    private final DelayReader delays;
    private final CommitWaiters waiters;
    private final ReplicaTraffic traffic;
    private final ReplicaSync sync;
    private volatile Runnable changed = () -> {};
    private volatile Runnable unwatch = () -> {};
    private volatile boolean serving;
    private volatile boolean closed;
    private volatile boolean settingsConfirmed;
    private volatile String tieringFailure = "";

    HostedPartition(
            GroupId id,
            TopicPartition name,
            GroupReplica group,
            PartitionStateMachine machine,
            PartitionAppender appender,
            RetentionProposer retention,
            CompactionProposer compaction,
            DelayedDispatcher deliveries,
            HalfMessageLeader halfMessages,
            RouteLedger routes,
            LoadProposer loads,
            CommitWaiters waiters) {
        this.id = id;
        this.name = name;
        this.group = group;
        this.machine = machine;
        this.writers = new Writers(
                machine,
                appender,
                retention,
                compaction,
                deliveries,
                halfMessages,
                routes,
                new IdMaintenance(machine, group),
                loads);
        this.delays = deliveries;
        this.waiters = waiters;
        this.traffic = new ReplicaTraffic();
        this.sync = new ReplicaSync();
    }

    private HostedPartition(HostedPartition real) {
        id = real.id;
        name = real.name;
        group = readOnly(real.group);
        machine = real.machine;
        writers = null;
        delays = real.delays;
        waiters = real.waiters;
        traffic = real.traffic;
        sync = real.sync;
        serving = real.serving;
        closed = real.closed;
        settingsConfirmed = real.settingsConfirmed;
        tieringFailure = real.tieringFailure;
    }

    /** Returns a view for one dry run, in which every way to change the replica throws DRY_RUN_PASSED. */
    public HostedPartition readOnly() {
        return new HostedPartition(this);
    }

    /** The same for the replica of any group. */
    public static GroupReplica readOnly(GroupReplica group) {
        return ReadOnly.of(GroupReplica.class, group, "id", "leadership", "readBarrier", "condemned");
    }

    private Writers writers() {
        if (writers == null) {
            throw DryRun.passed();
        }
        return writers;
    }

    @Override
    public GroupId id() {
        return id;
    }

    public TopicPartition name() {
        return name;
    }

    public GroupReplica group() {
        return group;
    }

    public PartitionView view() {
        return machine;
    }

    @Override
    public long bytes() {
        return machine.bytes();
    }

    @Override
    public LogScrub scrub() {
        return writers().machine().scrub();
    }

    @Override
    public LogCleaner cleaner() {
        return writers().machine().cleaner();
    }

    @Override
    public void purgeLog() {
        var unused = checkpointAndPurge(CHECKPOINT_TIMEOUT);
    }

    /** Without new entries, Raft takes no checkpoint and so would not notice that the other replicas have caught up. */
    private CompletableFuture<?> checkpointAndPurge(Duration timeout) {
        return group.checkpoint(timeout).thenRun(group::purgeLog);
    }

    @Override
    public String toString() {
        return name.toString();
    }

    public PartitionAppender appender() {
        return writers().appender();
    }

    public TransactionTable transactions() {
        return machine.transactions();
    }

    /** What the partition's queues store for workflows beside its log. */
    public long workflowBytes() {
        return machine.queues().workflowBytes();
    }

    /** Changes whenever a job starts to wait for its children. Takes no lock. */
    public long fanOutVersion() {
        return machine.queues().fanOutVersion();
    }

    /** Returns a copy of the idempotent and transactional producers, by producer id. */
    public Map<Long, ProducerState> producers() {
        return machine.producers().all();
    }

    public ReplicaTraffic traffic() {
        return traffic;
    }

    public ReplicaSync sync() {
        return sync;
    }

    public CommitWaiters waiters() {
        return waiters;
    }

    @Override
    public boolean settingsConfirmed() {
        return settingsConfirmed;
    }

    /** The highest metadata version that the partition's replicated state refers to. */
    long storedMetadataVersion() {
        LongAccumulator highest = new LongAccumulator(Math::max, machine.loggedConfigVersion());
        machine.queues()
                .forEach((queueId, queue) -> highest.accumulate(queue.head().metadataVersion()));
        return highest.get();
    }

    void settingsConfirmed(boolean confirmed) {
        settingsConfirmed = confirmed;
    }

    /** Takes a checkpoint if that lets trimmed or evicted segments be deleted. */
    CompletableFuture<?> checkpointAfterTrim(Duration timeout) {
        long localStart = machine.localStartOffset();
        return machine.segments().stream().anyMatch(s -> s.endOffset() <= localStart)
                ? checkpointAndPurge(timeout)
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Takes a checkpoint where a crash would leave much to be applied anew: the Raft log asks for one by entries, of which each may hold thousands of
     * records.
     */
    CompletableFuture<?> checkpointBehindMuch(Duration timeout) {
        return checkpointIf(machine.sinceCheckpoint() > APPLIED_ANEW_MAX, timeout);
    }

    private CompletableFuture<?> checkpointIf(boolean due, Duration timeout) {
        return due ? group.checkpoint(timeout) : CompletableFuture.completedFuture(null);
    }

    /** Takes a checkpoint if {@link #export}, which runs during a backup's pause, would otherwise copy more changed rows. */
    public CompletableFuture<?> prepareExport(long copyBytesMax, Duration timeout) {
        machine.checkExportable();
        return checkpointIf(machine.changedRowBytes() > copyBytesMax, timeout);
    }

    public PartitionExport export() {
        checkServing();
        return writers().machine().export();
    }

    /** The error to report for a failed read. A replica that was closed meanwhile, as after a move, sends the client elsewhere. */
    public RuntimeException readFailure(RuntimeException cause) {
        return closed ? gone() : cause;
    }

    private NotLeaderException gone() {
        return new NotLeaderException("This broker no longer serves " + name + ".", Optional.empty(), 0);
    }

    RetentionProposer retention() {
        return writers().retention();
    }

    CompactionProposer compaction() {
        return writers().compaction();
    }

    IdMaintenance ids() {
        return writers().ids();
    }

    /** Gives delayed records to readers when they are due. */
    public DelayedDispatcher deliveries() {
        return writers().deliveries();
    }

    public DelayReader delays() {
        return delays;
    }

    /** Whether the id has been prepared or decided. May read the disk. */
    public boolean knows(HalfMessageId halfMessage) {
        return machine.halfMessages().state(halfMessage).phase() != HalfState.Phase.UNKNOWN;
    }

    public LoadProposer loads() {
        return writers().loads();
    }

    public RouteLedger routes() {
        return writers().routes();
    }

    public HalfMessageLeader halfMessages() {
        return writers().halfMessages();
    }

    /** The first offset that a deletion must keep. */
    public long holdOffset() {
        return machine.holdOffset();
    }

    public Map<RetentionHold, Long> holds() {
        return machine.holds();
    }

    /** Records that wait for their time. */
    public long delayed() {
        return machine.delays().records();
    }

    /** The leader's side of a queue over this partition, for the term that this replica leads. */
    public QueueLeader queue(QueueId id, int partitions, QueuePolicy policy, QueueLeader.Outside outside) {
        return new QueueLeader(id, name.partition(), partitions, machine, group, appender(), policy, outside);
    }

    /** The leader's side of tiered storage, for the term that this replica leads. */
    public TierLeader tiering(long term, TierLeader.Outside outside, Runnable wake) {
        return new TierLeader(LeaderContext.untimed(machine, group), term, outside, deliveries()::relocateBelow, wake);
    }

    /** Whether the topic is tiered now. One that no longer is may still have objects. */
    public boolean uploads() {
        return machine.config().localRetention() != null;
    }

    public TieredLog tiers() {
        return writers().machine().tiers();
    }

    /** The first committed offset that cannot be evicted, and what needs it. A queue or route that reads evicted records holds none. */
    public Optional<Map.Entry<RetentionHold, Long>> evictionHold() {
        return machine.readTables(() -> {
            long offset = machine.evictionHold(true);
            if (offset >= machine.highWatermark()) {
                return Optional.empty();
            }
            RetentionHold kind = machine.holds().entrySet().stream()
                    .filter(hold -> hold.getValue() == offset)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    // Of queues and routes, holds() has only the slowest, which may be below the local start.
                    .orElseGet(() -> machine.queues().firstHeldFrom(offset) == offset
                            ? RetentionHold.QUEUE
                            : RetentionHold.ROUTE);
            return Optional.of(Map.entry(kind, offset));
        });
    }

    /** On the leader, why the partition uploads or deletes nothing; otherwise empty. */
    public String tieringFailure() {
        return tieringFailure;
    }

    /** As {@link #tieringFailure()}, or else why this replica could not read evicted records. */
    public String storeFailure() {
        String failure = tieringFailure;
        return failure.isEmpty() ? machine.tiers().readFailure().orElse("") : failure;
    }

    public void tieringFailure(String failure) {
        tieringFailure = failure;
    }

    /** The queues of which this partition keeps something. */
    public Set<QueueId> queues() {
        return machine.queues().ids();
    }

    /** {@link PartitionStateMachine#NOT_LEADING} unless this replica leads and has applied what former leaders wrote. */
    public long leaderTerm() {
        return machine.leaderTerm();
    }

    /** Whether the replica has applied an entry, and all records before the offset. False if there is no offset. */
    public boolean hasReached(OptionalLong offset) {
        return offset.isPresent() && machine.applied().index() >= 0 && view().highWatermark() >= offset.getAsLong();
    }

    /** Sets the only listener. A change of the settings and the closing of the replica count as changes of leadership. */
    void watch(LeadershipListener listener) {
        changed = listener::leadershipChanged;
        unwatch = machine.onLeadership(listener);
    }

    /** Proposes the entry at which the replicas that expect the token digest their tables. */
    public CompletableFuture<Outcome> markTables(long token) {
        return LeaderContext.untimed(machine, group)
                .submit(timeMs -> machine.tableVerification().marker(token), 0);
    }

    /** Proposes that records below the offset go, whatever their age. */
    public CompletableFuture<Outcome> trimTo(long offset) {
        return retention().trimTo(offset);
    }

    /** Like {@link #trimTo}, but rejected if a queue or a delayed delivery needs one of the records. */
    public CompletableFuture<Outcome> deleteRecords(long offset) {
        return retention().deleteRecords(offset);
    }

    /** The replica is closing: nothing more is appended, and long polls look once more. */
    public void close() {
        closed = true;
        appender().close();
        waiters.wake();
        unwatch.run();
        changed.run();
    }

    /** Applies the topic's settings as of a metadata version. Calls must not overlap. */
    void reconfigure(PartitionConfig config, long metadataVersion) {
        PartitionConfig before = machine.config();
        writers().machine().reconfigure(config, metadataVersion);
        if (!config.retention().equals(before.retention())
                || !Objects.equals(config.compaction(), before.compaction())) {
            retention().logConfigVersion();
        }
        if (!config.equals(before)) {
            changed.run();
        }
    }

    /** From now on reads are answered: the replica is a member that has caught up. */
    void serve() {
        serving = true;
    }

    /** False while the replica is being rebuilt from its peers. */
    public boolean serving() {
        return serving;
    }

    public boolean leadsReady() {
        if (leaderTerm() == PartitionStateMachine.NOT_LEADING) {
            return false; // much cheaper than asking Raft
        }
        Leadership leadership = group.leadership();
        return leadership.role() == Leadership.Role.LEADER && leadership.ready();
    }

    /** @throws BrokerException REPLICA_DAMAGED while the replica is being rebuilt, NOT_LEADER once it is closed */
    public void checkServing() {
        if (closed) {
            throw gone();
        }
        if (!serving) {
            throw new BrokerException(
                    ErrorCode.REPLICA_DAMAGED, "this replica of " + name + " is being rebuilt from its peers");
        }
    }
}
