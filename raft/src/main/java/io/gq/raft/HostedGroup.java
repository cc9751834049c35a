package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.replication.StateMachine;
import io.gq.core.time.Scheduler;
import io.gq.raft.leader.Admission;
import io.gq.raft.leader.FollowerReaders;
import io.gq.raft.leader.ReadRounds;
import io.gq.raft.log.RecoveredLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group that is open on this host: what it is made of, and whether it still stands. */
final class HostedGroup implements AppendGate.Log {

    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);
    private static final long CLOSE_WAIT_SECONDS = 3;

    private final GroupId id;
    private final RaftGroupId raftId;
    private final RaftServer server;
    private final Path directory;
    private final AtomicReference<@Nullable String> end = new AtomicReference<>();
    private final Proposals proposals;
    private final Transfers transfers;
    private final AtomicReference<@Nullable String> condemned = new AtomicReference<>();
    private final ReadRounds readRounds = new ReadRounds();
    private final FollowerReaders readers;
    private final ReentrantLock notices = new ReentrantLock();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile AppendGate gate;
    private volatile @Nullable Admission admission;
    private volatile RatisStateMachine machine;

    /** The broker asks for every group's role several times a second, and the server's lookup would be half of that cost. */
    private volatile RaftServer.@Nullable Division lastDivision;

    HostedGroup(
            GroupId id,
            RaftServer server,
            Path directory,
            StateMachine machine,
            RecoveredLog log,
            RaftConfig config,
            RaftEnvironment environment,
            MachineOwner owner) {
        this.id = id;
        this.raftId = RaftGroupId.valueOf(id.value());
        this.server = server;
        this.directory = directory;
        this.proposals = new Proposals(id, config);
        this.transfers = new Transfers(id);
        this.readers = new FollowerReaders(environment.nanoClock());
        this.machine = new RatisStateMachine(id, machine, log, proposals, config, environment, owner);
        this.gate = new AppendGate(id.toString(), this, environment.scheduler());
        this.machine.gatedBy(gate);
    }

    GroupId id() {
        return id;
    }

    RaftGroupId raftId() {
        return raftId;
    }

    Proposals proposals() {
        return proposals;
    }

    Transfers transfers() {
        return transfers;
    }

    ReadRounds readRounds() {
        return readRounds;
    }

    FollowerReaders readers() {
        return readers;
    }

    /** The admission that this replica is running as the leader. */
    Optional<Admission> admission() {
        return Optional.ofNullable(admission).filter(last -> !last.result().isDone());
    }

    void admitting(Admission started) {
        admission = started;
    }

    void failReadRounds() {
        try {
            readRounds.fail(division());
        } catch (IOException e) {
            LOG.debug("group is out of the server group={}", id, e);
        }
    }

    AppendGate gate() {
        return gate;
    }

    /**
     * Whether an append could block its thread. One that starts a term may sync the vote, and one that ends a leadership fails its
     * proposals first. During a copy, a snapshot notice holds the group's monitor while it syncs the members.
     */
    boolean appendMayWait(long leaderTerm) {
        try {
            gate.checkOpen();
            DivisionInfo info = division().getInfo();
            return (leaderTerm > info.getCurrentTerm() && machine.logFiles().votesWait())
                    || info.isLeader()
                    || machine.copy().running();
        } catch (IOException e) {
            return false; // it will be rejected
        }
    }

    /** The same for a vote or a candidacy. */
    boolean voteMayWait() {
        return appendMayWait(Long.MAX_VALUE);
    }

    /** Held by who answers a notice to install a snapshot, and while the group is renewed. */
    ReentrantLock notices() {
        return notices;
    }

    /**
     * Waits for a notice that passed the gate before the group ended, because it may still write the configuration. The wait is bounded,
     * since a renewal holds the same lock and may be waiting for the caller.
     */
    void awaitNotice() {
        try {
            if (notices.tryLock(1, TimeUnit.SECONDS)) {
                notices.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    RatisStateMachine machine() {
        return machine;
    }

    Path directory() {
        return directory;
    }

    Path currentDirectory() {
        return directory.resolve("current");
    }

    RaftServer.Division division() throws IOException {
        RaftServer.Division known = lastDivision;
        if (known == null || !known.getInfo().isAlive()) {
            known = server.getDivision(raftId());
            lastDivision = known;
        }
        return known;
    }

    /** True where the configuration in force here is without this replica. */
    boolean isNoMember() {
        try {
            RaftServer.Division division = division();
            return !division.getRaftConf().getAllPeers().isEmpty()
                    && division.getRaftConf().getPeer(division.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                            == null;
        } catch (IOException e) {
            return false;
        }
    }

    /** The same machine under a new adapter, while the group is out of the server. */
    void renew(RatisStateMachine newMachine, Scheduler scheduler) {
        gate = new AppendGate(id.toString(), this, scheduler);
        newMachine.gatedBy(gate);
        machine = newMachine;
    }

    /** Fences the group: no append, no vote, no proposal from now on. True for the caller that ended it. */
    boolean end(String reason) {
        gate.close(reason);
        return end.compareAndSet(null, reason);
    }

    /** What is stored here is not to be used again once the configuration is without this replica. */
    void condemn(String what) {
        condemned.set(what);
    }

    /** Why it is condemned; empty where it is not. */
    Optional<String> condemned() {
        return Optional.ofNullable(condemned.get());
    }

    boolean ended() {
        return end.get() != null;
    }

    /** The group's files are complete, and nothing writes them any more. */
    void markClosed() {
        closed.complete(null);
    }

    /** @throws BrokerException NOT_READY if it is not {@linkplain #markClosed closed} in time */
    void awaitClosed() {
        try {
            closed.get(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new BrokerException(ErrorCode.NOT_READY, "group " + id + " is still closing", e);
        }
    }

    /** @throws BrokerException NOT_READY where the group was ended */
    void checkStands() {
        if (ended()) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + id + " is closed on this broker");
        }
    }

    /**
     * Where its log has entries or a vote that are not on disk, a number that changes when it gets on: the log's thread writes nothing more while it
     * waits for the disk. Empty while the group starts and once it is fenced.
     */
    OptionalLong waitingWrites() {
        if (!machine.isWritingLog()) {
            return OptionalLong.empty();
        }
        try {
            gate.checkOpen();
            RaftLog log = division().getRaftLog();
            long last = log.getNextIndex() - 1; // first: what comes in meanwhile is not taken for waiting
            long flushed = log.getFlushIndex();
            return last > flushed || machine.logFiles().isStoringVote()
                    ? OptionalLong.of(flushed + machine.payloadsWritten())
                    : OptionalLong.empty();
        } catch (IOException | IllegalStateException e) {
            return OptionalLong.empty(); // closed
        }
    }

    @Override
    public long flushIndex() throws IOException {
        return division().getRaftLog().getFlushIndex();
    }

    @Override
    public long currentTerm() throws IOException {
        return division().getInfo().getCurrentTerm();
    }
}
