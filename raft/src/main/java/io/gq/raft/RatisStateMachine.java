package io.gq.raft;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.History;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.PayloadStore;
import io.gq.core.replication.StateMachine;
import io.gq.raft.disk.LogPurge;
import io.gq.raft.disk.MemberConfiguration;
import io.gq.raft.log.PlainTermIndex;
import io.gq.raft.log.RecoveredLog;
import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import io.gq.raft.wal.LoggedTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PooledDivision;
import org.apache.ratis.server.impl.PooledLog;
import org.apache.ratis.server.impl.UpdatedMachine;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows a {@link StateMachine} to Ratis. Threads: entries are applied by the group's updater; {@code lock} keeps a snapshot that is being
 * installed out of its way.
 *
 * <p>Ratis sees {@code applied} and {@code checkpointed} from here, not from the machine: while an installed snapshot waits for Ratis to
 * load it, the machine is ahead of what Ratis may know.
 */
final class RatisStateMachine extends BaseStateMachine implements UpdatedMachine {

    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);

    private final GroupId group;
    private final StateMachine machine;
    private final MachineOwner owner;
    private final RaftEnvironment environment;
    private final RaftConfig config;
    private final RecoveredLog recovered;
    private final Proposals proposals;
    private final LogPurge purge;
    private final SnapshotCopy copy;
    private final LogData data;
    private final @Nullable PayloadRecheck recheck;
    private final AppliedWaiters waiters;
    private final MemberConfiguration members;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable LogWriter logWriter;
    private volatile @Nullable GroupLogFiles logFiles;
    private volatile CompletableFuture<Boolean> firstVote = CompletableFuture.completedFuture(false);
    private volatile @Nullable AppendGate gate;
    private volatile LogPosition applied;
    private final AtomicReference<LogPosition> checkpointed;
    private volatile boolean broken;
    private volatile boolean written;
    private volatile long writtenNanos;

    private long ledTerm = -1;

    /** @param machine open; owned by this adapter from now on */
    RatisStateMachine(
            GroupId group,
            StateMachine machine,
            RecoveredLog recovered,
            Proposals proposals,
            RaftConfig config,
            RaftEnvironment environment,
            MachineOwner owner) {
        this.group = group;
        this.machine = machine;
        this.owner = owner;
        this.environment = environment;
        this.config = config;
        this.recovered = recovered;
        this.proposals = proposals;
        PayloadStore payloads = machine.payloads();
        this.data = payloads == null
                ? new LogData(this::beforeTruncate)
                : new PayloadData(payloads, this::beforeTruncate, this::writeFailed);
        this.recheck = payloads == null
                ? null
                : new PayloadRecheck(
                        payloads, this::inLog, owner::damaged, environment.scheduler(), environment.background());
        this.purge = new LogPurge(
                environment.files(),
                () -> owner.shareOfEntries(config.laggingEntriesMax()),
                environment.background(),
                payloads);
        this.members = new MemberConfiguration(environment.files(), group, this::currentDirectory, this::cannotKeep);
        this.copy = new SnapshotCopy(group, machine, lock, environment, owner, this::beforeInstall);
        this.applied = machine.checkpointed();
        this.checkpointed = new AtomicReference<>(applied);
        this.waiters = new AppliedWaiters(applied.index());
    }

    /** @param before through which the group's log gets what a leader sends; set before the group takes part in anything */
    void gatedBy(AppendGate before) {
        gate = before;
    }

    StateMachine machine() {
        return machine;
    }

    MemberConfiguration members() {
        return members;
    }

    SnapshotCopy copy() {
        return copy;
    }

    LogPosition applied() {
        return applied;
    }

    LogPosition checkpointed() {
        return checkpointed.get();
    }

    private void raiseCheckpoint(LogPosition position) {
        checkpointed.accumulateAndGet(position, BinaryOperator.maxBy(Comparator.comparingLong(LogPosition::index)));
    }

    private RaftServer.Division division() {
        RaftServer.Division present = division;
        if (present == null) {
            throw new IllegalStateException("group " + group + " is not initialized");
        }
        return present;
    }

    // Life

    @Override
    public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage) throws IOException {
        super.initialize(server, id, storage);
        RaftServer.Division initialized = server.getDivision(id);
        PooledDivision.install(
                initialized, this, owner.origin(), owner.io(), owner.elections(), environment.scheduler());
        GroupLogFiles files = owner.openLogFiles(recovered.vote(), data::syncJournaled);
        logFiles = files;
        Optional<LoggedTail> logged = recovered.takeLogged();
        logged.ifPresent(files::resume);
        CompletableFuture<Void> created =
                logged.isPresent() ? CompletableFuture.completedFuture(null) : owner.create(files);
        firstVote = created.thenApply(durable -> recovered.vote().getTerm() == 1);
        logWriter = PooledLog.install(
                initialized,
                new PooledLog.Setup(
                        recovered,
                        files,
                        machine.payloads(),
                        proposals::find,
                        config.syncedLog(),
                        config.segmentBytes(),
                        environment.logCache()),
                owner.io(),
                environment.scheduler());
        division = initialized;
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    /** Ratis is about to empty its log for an installed snapshot. From then on, elections compare candidates with the checkpoint. */
    @Override
    public void pause() {
        raiseCheckpoint(machine.checkpointed());
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Ratis has cut its log to the snapshot installed last and goes on from there. */
    @Override
    public void reinitialize() {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        LogPosition installed = machine.checkpointed();
        raiseCheckpoint(installed);
        members.afterInstall(installed);
        applied = installed;
        waiters.applied(applied.index());
        copy.loaded();
        getLifeCycle().transition(LifeCycle.State.RUNNING);
        LOG.info("snapshot loaded group={} position={}", group, applied);
    }

    /** Breaks off what would keep the group from closing. */
    void stopping() {
        waiters.fail(new IllegalStateException("the group is closing"));
        copy.cancel("the group is closing");
    }

    /** The machine stays open, for another adapter to take over. */
    void detach() {
        closed.set(true);
    }

    /** No other adapter came: it is closed with this one after all. */
    void attach() {
        closed.set(false);
    }

    @Override
    public void close() throws IOException {
        if (closed.compareAndSet(false, true)) {
            stopping();
            lock.lock();
            try {
                machine.close();
            } finally {
                lock.unlock();
            }
            owner.closed();
        }
    }

    /** Ratis closes the log only if the group has started. */
    void closeLogFiles() {
        GroupLogFiles files = logFiles;
        if (files != null) {
            files.close();
        }
    }

    void leaveJournaled() {
        Optional.ofNullable(machine.payloads()).ifPresent(PayloadStore::leaveJournaled);
    }

    void markDeleting() {
        Optional.ofNullable(logFiles).ifPresent(GroupLogFiles::markDeleting);
    }

    /** Available once the group's gate has opened. */
    GroupLogFiles logFiles() {
        return Objects.requireNonNull(logFiles);
    }

    /** Blocks until {@link GroupLogFiles#voteStored}. */
    void awaitVote() throws IOException {
        try {
            logFiles().voteStored().join();
        } catch (CompletionException e) {
            throw new IOException("cannot store the vote", e.getCause());
        }
    }

    /** Whether an entry with a command was applied within the period. */
    boolean isWrittenWithin(Duration period) {
        return written && environment.nanoClock().getAsLong() - writtenNanos <= period.toNanos();
    }

    /** See {@link RatisGroup#firstVote}. */
    CompletableFuture<Boolean> firstVote() {
        return firstVote;
    }

    // Proposals

    /** Throws unless the command may be appended next. Called under the group's monitor. */
    void verify(long term, ByteBuffer command) throws StateMachineException {
        if (broken) {
            throw new StateMachineException("group " + group + " is closed here", false);
        }
        String refusal;
        try {
            refusal = machine.verify(term, command.asReadOnlyBuffer());
        } catch (RuntimeException e) {
            owner.failed(new GroupFailure(GroupFailure.Kind.DEFECT, "verify", e));
            refusal = e.toString();
        }
        if (refusal != null) {
            throw new StateMachineException(refusal, false);
        }
    }

    boolean isWritingLog() {
        LogWriter writer = logWriter;
        return writer != null && (writer.isBusy() || logFiles().isStoringVote());
    }

    /** Grows with each payload that is written; 0 where entries have none. */
    long payloadsWritten() {
        return data.writes();
    }

    @Override
    public DataApi data() {
        return data;
    }

    // Applying

    @Override
    public boolean appliesFromMemory(StateMachineLogEntryProto entry) {
        return !lock.isLocked() && machine.appliesFromMemory(entry.getLogData().asReadOnlyByteBuffer());
    }

    /**
     * Never throws: Ratis' updater would close the group itself and, where somebody else closes it at the same time, spin for ever. A
     * group whose machine threw applies nothing more; nothing of what Ratis then counts as applied outlives the group.
     */
    @Override
    public void apply(LogEntryProto logged) {
        Entry entry = new Entry(
                logged.getTerm(),
                logged.getIndex(),
                logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        LogPosition position = entry.position();
        writtenNanos = environment.nanoClock().getAsLong();
        written = true;
        Outcome outcome = advance(position, () -> machine.apply(entry));
        if (outcome != null) {
            proposals.applied(position, outcome);
        } else {
            proposals.abandon("failed");
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        LogPosition position = new LogPosition(term, index);
        Outcome unused = advance(position, () -> {
            machine.skip(position);
            return Outcome.DONE;
        });
    }

    /** Returns null if the machine has failed. */
    private @Nullable Outcome advance(LogPosition position, Supplier<Outcome> step) {
        if (broken) {
            return null;
        }
        Outcome outcome;
        lock.lock();
        try {
            outcome = step.get();
        } catch (RuntimeException | Error e) {
            broken = true;
            owner.failed(GroupFailure.of(GroupFailure.Kind.DEFECT, "apply " + position, e));
            return null;
        } finally {
            lock.unlock();
        }
        applied = position;
        waiters.applied(position.index());
        return outcome;
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        LogPosition position = applied;
        return new PlainTermIndex(position.term(), position.index());
    }

    /** Completes when this replica has applied the index; exceptionally when it closes or breaks before. */
    CompletableFuture<Void> awaitApplied(long index) {
        return waiters.await(index, () -> applied.index()).thenRun(() -> {
            if (broken) {
                throw new IllegalStateException("the state machine has failed");
            }
        });
    }

    // Checkpoints

    @Override
    public long takeSnapshot() throws IOException {
        if (broken || copy.waitsToBeLoaded()) {
            throw new IOException(broken ? "the state machine has failed" : "an installed snapshot waits to be loaded");
        }
        LogPosition position;
        lock.lock();
        try {
            if (copy.running()) {
                // it may have waited here for what was installed, which Ratis must load before it hears of it
                throw new IOException("a snapshot is being copied");
            }
            position = machine.checkpoint();
        } catch (RuntimeException | Error e) {
            broken = true;
            owner.failed(GroupFailure.of(GroupFailure.Kind.DEFECT, "checkpoint", e));
            throw new IOException("the state machine has failed", e);
        } finally {
            lock.unlock();
        }
        raiseCheckpoint(position);
        purge.upTo(position.index(), division());
        return position.index();
    }

    void purgeLog() {
        if (!broken && !copy.running()) {
            purge.upTo(checkpointed().index(), division());
        }
    }

    @Override
    public long checkpointEntries() {
        return owner.shareOfEntries(config.checkpointEntries());
    }

    @Override
    public boolean requestCheckpoint() {
        return machine.requestCheckpoint();
    }

    @Override
    public boolean hasNewCheckpoint() {
        return isNew(machine.checkpointed());
    }

    /** One beyond the applied index is an installed snapshot, which Ratis must load first. */
    private boolean isNew(LogPosition checkpoint) {
        return checkpoint.index() > checkpointed().index()
                && checkpoint.index() <= applied.index()
                && !broken
                && !copy.running();
    }

    @Override
    public long adoptCheckpoint() {
        LogPosition position = machine.checkpointed();
        if (!isNew(position)) {
            return -1;
        }
        raiseCheckpoint(position);
        purge.upTo(position.index(), division());
        return position.index();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        LogPosition position = checkpointed();
        return position.index() < 0 ? null : new Checkpoint(position);
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstAvailable) {
        RaftPeerId leader = division().getInfo().getLeaderId(); // it may be no member that is known here yet
        return leader == null
                ? CompletableFuture.failedFuture(new IOException("the leader that sent the snapshot notice is unknown"))
                : copy.start(
                        PeerId.parse(leader.toString()),
                        firstAvailable.getIndex(),
                        division().getRaftLog().getNextIndex() - 1);
    }

    /** A new group's directory is not durable until its files are synced, and the write-ahead log cannot restore a snapshot's members. */
    private void beforeInstall(LogEntryProto configuration) throws IOException {
        logFiles().sync();
        awaitVote();
        members.beforeInstall(configuration);
    }

    // Leading

    /**
     * The first configuration entry a leader applies in its term comes after every entry of earlier terms; only then does Ratis accept
     * proposals. The machine hears of it before that.
     */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        if (!keep(LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build())) {
            return;
        }
        DivisionInfo info = division().getInfo();
        if (!info.isLeader() || info.getCurrentTerm() != term || ledTerm >= term) {
            return;
        }
        ledTerm = term;
        if (!logSettled(term, index)) {
            return;
        }
        try {
            machine.lead(term);
        } catch (RuntimeException | Error e) {
            broken = true;
            owner.failed(new GroupFailure(GroupFailure.Kind.DEFECT, "lead " + term, e));
            return;
        }
        if (!info.isLeader() || info.getCurrentTerm() != term) {
            machine.follow(); // the call of notifyNotLeader may have come before lead
            return;
        }
        LOG.info("leader elected group={} term={} lastIndex={}", group, term, index);
    }

    private boolean keep(LogEntryProto configuration) {
        GroupLogFiles files = logFiles;
        return (files != null
                        && configuration.getIndex() == 0
                        && members.defer(configuration, () -> files.deferWhileNew(members::storeDeferred)))
                || members.keep(configuration);
    }

    /**
     * A leader counts itself by what its log calls flushed, and that is too much until the log's thread is through with what was truncated
     * while this replica followed. False where it does not lead after all.
     */
    private boolean logSettled(long term, long index) {
        AppendGate before = gate;
        try {
            if (before != null) {
                before.settled(index, term).join();
            }
            return true;
        } catch (CompletionException e) {
            DivisionInfo info = division().getInfo();
            if (info.isLeader() && info.getCurrentTerm() == term) {
                storageFailed("flush of the Raft log", e);
            }
            return false;
        }
    }

    /** A leader's log only grows. A truncation would remove entries that it may have acknowledged, so it stops the group instead. */
    private void beforeTruncate(long index) {
        if (division().getInfo().isLeader()) {
            broken = true;
            IllegalStateException late = new IllegalStateException(
                    "truncation of the log from index " + index + " on while this replica leads");
            storageFailed("late append of a former leader", late);
            throw late;
        }
    }

    private void cannotKeep(IOException e) {
        broken = true; // a checkpoint would let go of what holds the configuration now
        owner.failed(new GroupFailure(GroupFailure.Kind.STORAGE, "write of the configuration", e));
    }

    private Path currentDirectory() {
        return division().getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    @Override
    public void notifyLeaderReady() {
        owner.leadershipChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        proposals.abandon("lost its leader");
        owner.notLeader();
        machine.follow();
        owner.leadershipChanged();
    }

    /** Called with the division's monitor held, before a new leader sends its first append. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        copy.leaderChanged(PeerId.parse(leader.toString()));
        if (!leader.equals(self.getPeerId())) {
            machine.follow();
        }
        owner.leadershipChanged();
    }

    // Trouble

    /** Somebody found that what is stored here is not what was written. */
    void damaged(String what) {
        owner.failed(new GroupFailure(GroupFailure.Kind.DAMAGED, what, null));
    }

    @Override
    public boolean endIfAbandoned(long term) {
        boolean abandoned = History.isLater(term, recovered.vote().getTerm());
        if (abandoned) {
            owner.failed(new GroupFailure(GroupFailure.Kind.ABANDONED, Distrust.ABANDONED.reason(), null));
        }
        return abandoned;
    }

    @Override
    public boolean lostLogsAreDetected() {
        return environment.features().has(Feature.SYNC_WITNESSES);
    }

    /** Something that a replica cannot do without was not stored. */
    void storageFailed(String what, Exception cause) {
        owner.failed(new GroupFailure(GroupFailure.Kind.STORAGE, what, cause));
    }

    private void writeFailed(Throwable cause) {
        owner.failed(GroupFailure.of(GroupFailure.Kind.STORAGE, "write of payload", cause));
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        if (Replies.unwrap(cause) instanceof PayloadData.ReadFailedException && recheck != null && entry != null) {
            TermIndex position = TermIndex.valueOf(entry);
            if (inLog(position)) {
                damage(cause).ifPresentOrElse(owner::damaged, () -> recheck.begin(position));
            }
            return;
        }
        owner.failed(new GroupFailure(GroupFailure.Kind.STORAGE, "write of the Raft log", cause));
    }

    /** False where it was purged, or taken off by a new leader, since somebody began to read it. */
    private boolean inLog(TermIndex entry) {
        try {
            return entry.equals(division().getRaftLog().getTermIndex(entry.getIndex()));
        } catch (IllegalStateException e) {
            return false; // closed
        }
    }

    private static Optional<String> damage(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedReplicaException) {
                return Optional.of(String.valueOf(cause.getMessage()));
            }
        }
        return Optional.empty();
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
        if (!allServers) {
            owner.failed(new GroupFailure(
                    GroupFailure.Kind.DISMISSED, "the configuration no longer holds this replica", null));
        }
    }
}
