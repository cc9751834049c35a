package org.apache.ratis.server.impl;

import io.gq.raft.internals.RatisInternals;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.MemoizedSupplier;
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

    private final RaftServerImpl server;
    private final GroupRuntime runtime;
    private final Turn turn;
    private final Queue<StateUpdateEvent> events;
    private boolean prepared; // of the turn
    private volatile boolean checkDue;
    private volatile boolean steppingDown;
    private volatile CatchUpRounds rounds = new CatchUpRounds(0);
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    /** Whether an appender has taken a turn since the last check. Those of an idle group take none. */
    private volatile boolean active;

    PooledLeader(RaftServerImpl server, GroupRuntime runtime) {
        super(server);
        this.server = server;
        this.runtime = runtime;
        this.turn = new Turn(runtime, this::step, runtime.rounds(), this::tryCommit);
        this.events = events();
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
        turn.wake();
        getLogAppenders().forEach(LogAppender::start);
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
        follower.updateCommitIndex(commitIndex);
    }

    /** Called for each answer and each sync, of which a commit needs a majority only. */
    @Override
    void submitUpdateCommitEvent() {
        if (mayCommit()) {
            super.submitUpdateCommitEvent();
            turn.wakeSoon();
        }
    }

    /** False where too few replicas hold more than is committed; true says little. */
    private boolean mayCommit() {
        RaftConfigurationImpl members = server.getRaftConf();
        if (members.isTransitional() || inStagingState()) {
            return true;
        }
        long committed = server.getRaftLog().getLastCommittedIndex();
        long holding = getLogAppenders()
                .filter(appender -> appender.getFollower().getMatchIndex() > committed)
                .count();
        if (server.getRaftLog().getFlushIndex() > committed) {
            holding++;
        }
        return holding > members.getCurrentPeers().size() / 2;
    }

    @Override
    void submitStepDownEvent(long term, StepDownReason reason) {
        if (reason == StepDownReason.JVM_PAUSE && server.getRaftConf().isSingleton()) {
            return; // no other replica can have been elected during the pause
        }
        steppingDown = true;
        super.submitStepDownEvent(term, reason);
        turn.wake();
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
            turn.wake();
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

    private void check() {
        boolean again = active || inStagingState();
        active = false;
        checkScheduled.set(false);
        if (!isRunning()) {
            return;
        }
        if (again) {
            scheduleCheck();
        }
        if (inStagingState() || getLogAppenders().anyMatch(this::isSilent)) {
            checkDue = true;
            turn.wake();
        }
    }

    private boolean isSilent(LogAppender appender) {
        return appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() > server.getMaxTimeoutMs();
    }

    /** Executes the events if they can only advance the commit index. Changing the members or the role writes files. */
    private boolean tryCommit() {
        int count = events.size(); // first: a step-down is flagged before it is queued
        if (!prepared
                || steppingDown
                || checkDue
                || inStagingState()
                || server.getRaftConf().getLogEntryIndex() > server.getRaftLog().getLastCommittedIndex()) {
            return false;
        }
        step(count);
        return true;
    }

    private void step() {
        steppingDown = false;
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
                    }
                }
            }
        } catch (Throwable e) { // of a method handle
            LOG.warn("leader task failed group={}", server.getMemberId(), e);
        }
        if (!events.isEmpty()) {
            turn.wakeSoon();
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
