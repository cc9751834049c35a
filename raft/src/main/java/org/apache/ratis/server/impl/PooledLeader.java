package org.apache.ratis.server.impl;

import io.gq.raft.internals.RatisInternals;
import io.gq.raft.leader.GroupAppender;
import io.gq.raft.transport.PeerTransport;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.MemoizedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts a leader's commits, brings new members in and steps down where no majority answers, as {@link LeaderStateImpl} does in a thread.
 * That one's queue of events is worked off here.
 */
final class PooledLeader extends LeaderStateImpl {

    private static final Logger LOG = LoggerFactory.getLogger(PooledLeader.class);
    private static final MethodHandle PREPARE = step("prepare");
    private static final MethodHandle CHECK_STAGING = step("checkStaging");
    private static final int APPENDS_PER_COMMIT_INFO = 16;

    private final RaftServerImpl server;
    private final GroupRuntime runtime;
    private final SerialStep serialStep;
    private final Queue<StateUpdateEvent> events;
    private final Iterable<LogAppender> appenders;
    private final boolean logsCommits;
    private boolean prepared; // used only by the step
    private volatile boolean checkDue;
    private volatile boolean commitDue;
    private volatile CatchUpRounds rounds = new CatchUpRounds(0);
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    /** Whether an appender has taken a turn since the last check. Those of an idle group take none. */
    private volatile boolean active;

    /** How long no majority has responded, in the intervals of the checks. Unlike a clock, it skips pauses of the process. */
    private volatile long unansweredMs;

    PooledLeader(RaftServerImpl server, GroupRuntime runtime) {
        super(server);
        this.server = server;
        this.runtime = runtime;
        this.serialStep = new SerialStep(runtime, this::step, runtime.rounds(), this::tryCommit);
        this.events = events();
        this.appenders = (SenderList) kept("senders");
        this.logsCommits = (Boolean) kept("logMetadataEnabled");
        this.prepared = server.getRaftConf().isStable(); // there is only a joint configuration to prepare for
    }

    private static MethodHandle step(String name) {
        try {
            return MethodHandles.privateLookupIn(LeaderStateImpl.class, MethodHandles.lookup())
                    .findVirtual(LeaderStateImpl.class, name, MethodType.methodType(void.class));
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unchecked")
    private Queue<StateUpdateEvent> events() {
        try {
            return (Queue<StateUpdateEvent>) RatisInternals.value(kept("eventQueue"), "queue");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private Object kept(String name) {
        try {
            return RatisInternals.value(this, LeaderStateImpl.class, name);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    void start() {
        ((MemoizedSupplier<?>) kept("startupLogEntry")).get(); // appends the term's first entry
        if (prepared) {
            serialStep.wakeSoon();
        } else {
            serialStep.wake();
        }
        getLogAppenders().forEach(LogAppender::start);
        if (!server.getInfo().isAlive()) { // closing takes no monitor, so it may have found no leader to stop
            CompletableFuture<?> unused = server.getRole().shutdownLeaderState(true);
        }
    }

    /** Called in each turn of an appender. Ratis' own method only reports slow followers, which gq does not use. */
    @Override
    public void checkHealth(FollowerInfo follower) {
        active = true;
        scheduleCheck();
    }

    private void scheduleCheck() {
        if (!checkScheduled.get() && checkScheduled.compareAndSet(false, true)) {
            runtime.scheduler().after(Duration.ofMillis(server.getMaxTimeoutMs()), this::check);
        }
    }

    /** Ratis would also serve watch requests, which gq does not make, and wake every appender. */
    @Override
    public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
        if (follower.updateCommitIndex(commitIndex)
                && commitIndex == server.getRaftLog().getLastCommittedIndex()) {
            // Those that were suspended while this follower was down have yet to learn that they may purge.
            for (LogAppender appender : appenders) {
                if (((GroupAppender) appender).isSuspended()) {
                    appender.notifyLogAppender();
                }
            }
        }
    }

    /** Followers need the members' commit indexes only to purge their logs, so most appends with entries omit them. */
    @Override
    public AppendEntriesRequestProto newAppendEntriesRequestProto(
            FollowerInfo follower, List<LogEntryProto> entries, @Nullable TermIndex previous, long callId) {
        long commitIndex = server.getRaftLog().getLastCommittedIndex(); // before the term, which throws if it has ended
        boolean withMembers = entries.isEmpty() || callId % APPENDS_PER_COMMIT_INFO == 0;
        return ServerProtoUtils.toAppendEntriesRequestProto(
                server.getMemberId(),
                follower.getId(),
                getCurrentTerm(),
                entries,
                ServerImplUtils.effectiveCommitIndex(commitIndex, previous, entries.size()),
                isFollowerBootstrapping(follower),
                previous,
                withMembers ? server.getCommitInfos() : null,
                callId,
                null);
    }

    /** Called for each response and each sync, of which a commit needs only a majority. */
    @Override
    void submitUpdateCommitEvent() {
        if (!hasSettledMembers() || majorityIndex() > server.getRaftLog().getLastCommittedIndex()) {
            commitDue = true;
            serialStep.wakeSoon();
        }
    }

    private boolean hasSettledMembers() {
        RaftConfigurationImpl members = server.getRaftConf();
        return members.isStable()
                && !inStagingState()
                && members.getLogEntryIndex() <= server.getRaftLog().getLastCommittedIndex();
    }

    /** The last index that this replica and a majority of the voters have stored. Valid while the members are settled. */
    private long majorityIndex() {
        PeerConfiguration voters = server.getRaftConf().getConf();
        long flushIndex = server.getRaftLog().getFlushIndex();
        long[] indexes = new long[voters.size()];
        Arrays.fill(indexes, RaftLog.INVALID_LOG_INDEX);
        int known = 0;
        if (voters.contains(server.getId())) {
            indexes[known++] = flushIndex;
        }
        for (LogAppender appender : appenders) {
            if (known < indexes.length && voters.contains(appender.getFollowerId())) {
                indexes[known++] = appender.getFollower().getMatchIndex();
            }
        }
        Arrays.sort(indexes);
        return Math.min(flushIndex, indexes[(indexes.length - 1) / 2]);
    }

    /** Ratis decides if the commit may change the members or has to be logged. */
    private void commit() {
        synchronized (server) {
            if (!isRunning()) {
                return;
            }
            if (logsCommits || !hasSettledMembers()) {
                super.submitUpdateCommitEvent();
            } else if (server.getState().updateCommitIndex(majorityIndex(), getCurrentTerm(), true)) {
                notifySenders();
            }
        }
    }

    @Override
    void submitStepDownEvent(long term, StepDownReason reason) {
        super.submitStepDownEvent(term, reason);
        serialStep.wake();
    }

    @Override
    PendingRequest startSetConfiguration(SetConfigurationRequest request, List<RaftPeer> voters) {
        rounds = new CatchUpRounds(server.getRaftLog().getLastCommittedIndex());
        getLogAppenders().map(LogAppender::getFollower).forEach(this::endStagingOfLearner);
        scheduleCheck();
        return super.startSetConfiguration(request, voters);
    }

    void abortStaging() {
        synchronized (server) {
            if (isRunning() && inStagingState()) {
                RatisInternals.failStaging(kept("stagingState"));
            }
        }
    }

    /** Whether this is a new member that is too far behind to be promoted. */
    private boolean isCopying(FollowerInfo follower) {
        return isFollowerBootstrapping(follower)
                && server.getRaftConf().getPeer(follower.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null
                && !rounds.isCaughtUp(
                        follower.getMatchIndex(), server.getRaftLog().getLastCommittedIndex());
    }

    @Override
    public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
        if (isCopying(follower)) {
            return;
        }
        endStagingOfLearner(follower);
        super.onFollowerSuccessAppendEntries(follower);
        if (isFollowerBootstrapping(follower)) {
            serialStep.wake();
        }
    }

    /**
     * Ratis ends the staging of voters only. A learner that is down would then fail every later admission, and each failure would stop the
     * replication to all learners.
     */
    private void endStagingOfLearner(FollowerInfo follower) {
        if (isFollowerBootstrapping(follower)
                && server.getRaftConf().containsInConf(follower.getId(), RaftPeerRole.LISTENER)) {
            ((FollowerInfoImpl) follower).catchUp();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one check runs at a time
    private void check() {
        boolean again = active || inStagingState() || !hasMajority(GroupAppender::isSuspended);
        active = false;
        checkScheduled.set(false);
        if (!isRunning()) {
            return;
        }
        if (again) {
            scheduleCheck();
        }
        unansweredMs = hasMajority(appender -> !isSilent(appender)) ? 0 : unansweredMs + server.getMaxTimeoutMs();
        if (inStagingState() || !isSupported()) {
            checkDue = true;
            serialStep.wake();
        }
    }

    /** Ratis steps down unless a majority has responded within the election timeout. */
    @Override
    public boolean checkLeadership() {
        return (isRunning() && isSupported()) || super.checkLeadership();
    }

    private boolean isSupported() {
        boolean patient = unansweredMs
                <= ((PeerTransport) server.getServerRpc()).support().limitMs();
        return hasMajority(appender -> !isSilent(appender) || (patient && appender.isSupported()));
    }

    private boolean hasMajority(Predicate<GroupAppender> counts) {
        List<RaftPeerId> counted = getLogAppenders()
                .filter(appender -> counts.test((GroupAppender) appender))
                .map(LogAppender::getFollowerId)
                .toList();
        return server.getRaftConf().hasMajority(counted, server.getId());
    }

    private boolean isSilent(LogAppender appender) {
        return appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() > server.getMaxTimeoutMs();
    }

    /** Advances the commit index if nothing else is due. Changing the members or the role writes files. */
    private boolean tryCommit() {
        if (!prepared || checkDue || logsCommits || !hasSettledMembers()) {
            return false;
        }
        commitIfDue();
        return events.isEmpty();
    }

    private void commitIfDue() {
        if (commitDue) {
            commitDue = false;
            try {
                commit();
            } catch (RuntimeException e) {
                LOG.warn("leader task failed group={}", server.getMemberId(), e);
            }
        }
    }

    private void step() {
        if (prepared) {
            commitIfDue();
        }
        step(events.size());
        if (checkDue) {
            checkDue = false;
            checkMembers();
        }
    }

    /** Events that arrive meanwhile wait for the next step, so that what was committed is applied first. */
    private void step(int eventCount) {
        try {
            if (!prepared) {
                prepared = true;
                PREPARE.invokeExact((LeaderStateImpl) this);
            }
            for (int left = eventCount; left > 0; left--) {
                StateUpdateEvent event = events.remove();
                synchronized (server) {
                    if (isRunning()) {
                        event.execute();
                        stopAppendersOfFormerMembers();
                    }
                }
            }
        } catch (Throwable e) { // of a method handle
            LOG.warn("leader task failed group={}", server.getMemberId(), e);
        }
        if (commitDue || !events.isEmpty()) {
            serialStep.wakeSoon();
        }
    }

    /**
     * Ratis never stops them in a leader that was elected under a joint configuration. A removed replica would then not notice its removal,
     * and its next admission would fail.
     */
    private void stopAppendersOfFormerMembers() {
        if (isRunning() && hasSettledMembers()) {
            RaftConfigurationImpl members = server.getRaftConf();
            for (LogAppender appender : appenders) {
                if (!members.containsInConf(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
                    restart(appender); // which starts no other for a peer that is no member
                }
            }
        }
    }

    private void checkMembers() {
        try {
            synchronized (server) {
                if (isRunning()
                        && inStagingState()
                        && getLogAppenders()
                                .noneMatch(appender -> !isSilent(appender) && isCopying(appender.getFollower()))) {
                    CHECK_STAGING.invokeExact((LeaderStateImpl) this);
                }
                if (isRunning()) {
                    checkLeadership(); // Ratis skips this during an admission, which can take hours
                }
            }
        } catch (Throwable e) { // of a method handle
            LOG.warn("leader task failed group={}", server.getMemberId(), e);
        }
    }
}
