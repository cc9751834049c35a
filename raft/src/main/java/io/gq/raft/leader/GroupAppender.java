package io.gq.raft.leader;

import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.raft.leader.AppendWindow.Sent;
import io.gq.raft.transport.CommitNotice;
import io.gq.raft.transport.NotOpenException;
import io.gq.raft.transport.PeerLink;
import io.gq.raft.transport.PeerTransport;
import io.gq.raft.transport.Support;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's entries to one follower, without a thread of its own: it takes a turn on the event loop of the follower's connection
 * when there are entries, when an answer has come, or when its timer is due. One turn at a time, so its state needs no lock. While the
 * follower is far behind the turns are taken in a pool, for then entries may have to be read from the disk.
 *
 * <p>As Ratis' own appenders do, it keeps several appends on their way but only one until the follower has answered the first; what was
 * not acknowledged when an append failed is sent again. Besides, it tells the follower of a commit soon and not with the next heartbeat,
 * so that followers can be read from: where entries follow each other the next one carries the commit of the last, so a commit is told
 * only when nothing has carried it for the commit delay. It is told by a {@link CommitNotice}, once, and where the follower does
 * not take these by an empty append; a notice that is lost leaves the follower to the next append or heartbeat. A follower with
 * {@link FollowerReaders readers} gets the notice immediately.
 */
public final class GroupAppender extends LogAppenderBase implements PeerLink.User {

    public static final String COMMIT_DELAY_MS_KEY = "gq.raft.commit.delay.ms";

    private static final Logger LOG = LoggerFactory.getLogger(GroupAppender.class);

    /** The files of the log that are kept in memory hold some 150 entries of the largest kind. */
    private static final long UNCACHED_ENTRIES = 128;

    private static final long IDLE_CHECK_MS = 50;
    /** Where followers are quicker to stand than this a heartbeat is urgent. */
    private static final long TOGETHER_TIMEOUT_MIN_MS = 1_000;

    private static final long SHORT_READ_MS = 5;

    private record Failure(Sent sent, IOException cause) {}

    private record Opened() {}

    private record Answer(Sent sent, AppendEntriesReplyProto reply) {}

    private final ReadRounds rounds;
    private final FollowerReaders readers;
    private final NodeId node;
    private final @Nullable Admission admission;
    private final PeerLink link;
    private final Support support;
    private final boolean together;
    private final long commitDelayMs;
    private final AppenderTurns turns;
    private final TurnTimer timer;

    private final Queue<Object> inbox = new ConcurrentLinkedQueue<>();
    private final Runnable onOpened = this::opened;
    private volatile long callId;

    /** The last request failed: the broker may be well, but its replica is closed. */
    private volatile boolean failing;

    // of the turn
    private final AppendWindow window;
    private final EntryReader entries;
    private final SnapshotRequest snapshot;
    private final IdleFollower idle;
    private final PendingCommitNotice commitNotice;
    private @Nullable DivergenceSearch search;
    private boolean asked;
    private boolean holdingBack;
    private boolean delayed;
    private boolean waitsForRoom;

    public GroupAppender(
            RaftServer.Division division,
            LeaderState leaderState,
            FollowerInfo follower,
            ReadRounds rounds,
            FollowerReaders readers,
            @Nullable Admission admission,
            PeerTransport transport,
            Executor catchUp) {
        super(division, leaderState, follower);
        this.rounds = rounds;
        this.readers = readers;
        this.node = PeerId.parse(follower.getId().toString()).node();
        this.admission = admission;
        this.link = transport.link(follower.getId(), division.getMemberId().getGroupId());
        this.support = transport.support();
        this.idle = new IdleFollower(this, link, transport, rounds::isFailing);
        this.window = new AppendWindow(link.nanoTime());
        this.snapshot = new SnapshotRequest(
                this,
                transport,
                division.getInfo().getCurrentTerm(),
                this::deliverLater,
                this::backOff,
                ms -> window.delay(link.nanoTime(), ms));
        RaftProperties properties = division.getRaftServer().getProperties();
        this.commitDelayMs = properties.getLong(COMMIT_DELAY_MS_KEY, 0L);
        this.commitNotice = new PendingCommitNotice(commitDelayMs);
        this.entries = new EntryReader(
                division,
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties).getSize(),
                this::readWaitMs);
        this.together = RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS)
                >= TOGETHER_TIMEOUT_MIN_MS;
        this.turns = new AppenderTurns(link.loop(), catchUp, this::takeTurn);
        this.timer = new TurnTimer(link.loop(), this::notifyLogAppender);
    }

    @Override
    public void start() {
        turns.start();
        // Not before: Ratis may make one and then refuse to have two, and the other would be forgotten.
        rounds.register(getServer(), this);
        link.watchOpening(group(), onOpened);
        link.attach(this);
        notifyLogAppender();
    }

    @Override
    public boolean isRunning() {
        return turns.isRunning()
                && getServer().getInfo().isAlive()
                && getServer().getInfo().isLeader()
                && getRaftLog().isOpened();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        turns.stop();
        idle.stop();
        link.detach(this);
        link.unwatchOpening(group(), onOpened);
        return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
    }

    private void opened() {
        deliverLater(new Opened());
    }

    private UUID group() {
        return getServer().getMemberId().getGroupId().getUuid();
    }

    /** Ratis would run this in a thread. */
    @Override
    public void run() {
        throw new UnsupportedOperationException("an appender takes turns");
    }

    @Override
    public long getCallId() {
        return callId;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public boolean hasPendingDataRequests() {
        return !window.isEmpty();
    }

    /** Whether the connection's pings stand for this group's heartbeats. Thread-safe. */
    public boolean isSuspended() {
        return idle.isSuspended();
    }

    boolean isFailing() {
        return failing;
    }

    /** Whether the follower's responses are merely late. Thread-safe. */
    public boolean isSupported() {
        return !failing && support.covers(getFollowerId(), link);
    }

    @Override
    public void onRoom() {
        if (!idle.isSuspended()) {
            notifyLogAppender();
        }
    }

    @Override
    public void notifyLogAppender() {
        turns.wakeUp();
    }

    /** An answer is dealt with where it came in, unless a turn is being taken elsewhere. */
    private void deliver(Object event) {
        inbox.add(event);
        turns.wakeUpOnLoop();
    }

    /** As {@link #deliver}, in a task of its own. Any thread. */
    private void deliverLater(Object event) {
        inbox.add(event);
        notifyLogAppender();
    }

    private boolean takeTurn() {
        try {
            return turn();
        } catch (IOException | RuntimeException e) {
            if (isRunning()) { // Ratis throws if the leader has just stepped down
                LOG.warn("append failed follower={}", getFollower().getName(), e);
            }
            resend();
            backOff();
            arm(AppendWindow.RETRY_MAX_MS);
            return true;
        }
    }

    /** False where it has to be gone on with in the pool. */
    private boolean turn() throws IOException {
        idle.wake();
        for (Object event = inbox.poll(); event != null; event = inbox.poll()) {
            if (!turns.isStopped()) {
                handle(event);
            }
        }
        if (turns.isStopped()) {
            return true;
        }
        if (!link.isUp()) {
            window.unreachable();
        }
        if (link.loop().inEventLoop() && mayReadDisk()) {
            turns.moveToPool();
            return false;
        }
        boolean running = isRunning();
        if (running) {
            getLeaderState().checkHealth(getFollower());
        }
        if (running && link.isUp()) {
            sendAll();
            suspendOrArm();
        } else if (!running) {
            arm(IDLE_CHECK_MS);
        } // a link that is down tells when it is up
        if (turns.isStopped()) {
            idle.stop(); // the notice of stopAsync may have preceded what this turn has sent
        }
        noteDistance();
        return true;
    }

    private void suspendOrArm() {
        boolean busy = search != null || snapshot.isOpen() || snapshot.isOwed() || hasPendingDataRequests();
        if (busy || !idle.trySuspend()) {
            arm(waitMs());
            return;
        }
        timer.cancel();
    }

    /** The payload of an entry stays in memory until the entry is applied. */
    private boolean mayReadDisk() {
        long unsent = unsent();
        if (unsent <= 0 || window.isProbing()) {
            return false;
        }
        return unsent > UNCACHED_ENTRIES
                || getFollower().getNextIndex() <= getServer().getInfo().getLastAppliedIndex();
    }

    private long unsent() {
        return getRaftLog().getNextIndex() - getFollower().getNextIndex();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one turn at a time writes it
    private void sendAll() throws IOException {
        while (isRunning()) {
            delayed = window.delayNanos(link.nanoTime()) > 0;
            if (delayed) {
                return;
            }
            boolean ask = (search != null && !asked) || window.isProbeDue();
            boolean steady = search == null && !window.isProbing();
            boolean more = steady && hasAppendEntries();
            if (more || (steady && snapshot.isOwed())) {
                snapshot.ask();
            }
            holdingBack = more
                    && admission != null
                    && admission.mustWait(getFollower().getNextIndex());
            boolean linkIsFull = !link.hasRoom();
            queueForRoom(more && linkIsFull);
            boolean onlyHeartbeat = holdingBack || snapshot.isOpen() || !window.hasRoom() || linkIsFull;
            boolean heartbeatDue = getHeartbeatWaitTimeMs() <= 0 && window.hasRoomForHeartbeat();
            boolean quiet = !more && !window.isProbing();
            if (quiet && readers.waitOn(node)) {
                notifyReaders();
            }
            boolean tell = quiet && isToTell();
            if (tell && tellByNotice()) {
                tell = false;
            }
            if (!heartbeatDue && !tell && !ask && (!more || onlyHeartbeat)) {
                return;
            }
            boolean heartbeat = heartbeatDue || tell || ask || onlyHeartbeat;
            if (heartbeatDue) {
                // Before the call's number is taken: who asks for a round from now on may count on the next one only.
                resetHeartbeatTrigger();
            }
            AppendEntriesRequestProto request = heartbeat ? newAppendEntriesRequest(callId, true) : nextRequest(callId);
            if (request == null) {
                return;
            }
            callId = callId + 1;
            send(request);
        }
    }

    private void queueForRoom(boolean waits) {
        if (waits && !waitsForRoom) {
            link.waitForRoom(this);
        } else if (!waits && waitsForRoom) {
            link.stopWaiting(this);
        }
        waitsForRoom = waits;
    }

    /**
     * The entries that follow, as many as one append may carry.
     *
     * @return null where there are none to send now: an entry that was purged since we looked is no failure, in the next turn Ratis sees
     *     that the follower needs a snapshot
     */
    private @Nullable AppendEntriesRequestProto nextRequest(long call) throws RaftLogIOException {
        FollowerInfo follower = getFollower();
        long first = follower.getNextIndex();
        TermIndex previous = getPrevious(first);
        if (previous == null && first > RaftLog.LEAST_VALID_LOG_INDEX && first != follower.getSnapshotIndex() + 1) {
            return null;
        }
        List<LogEntryProto> following;
        try {
            following = read(first);
        } catch (RaftLogIOException e) {
            if (first < getRaftLog().getStartIndex()) {
                return null;
            }
            throw e;
        }
        return following.isEmpty()
                ? null
                : getLeaderState().newAppendEntriesRequestProto(follower, following, previous, call);
    }

    private List<LogEntryProto> read(long first) throws RaftLogIOException {
        List<LogEntryProto> read = entries.read(first);
        if (read.isEmpty() && entries.slow()) {
            window.delay(link.nanoTime(), 1);
        }
        long limit = JointLimit.of(getServer(), getFollowerId(), read, rounds);
        if (limit == JointLimit.NONE) {
            return read;
        }
        List<LogEntryProto> allowed =
                read.stream().filter(entry -> entry.getIndex() <= limit).toList();
        holdingBack = allowed.isEmpty();
        return allowed;
    }

    /** On the event loop only what is there at once, or nearly; what is not is read in the pool, in the next turn. */
    private long readWaitMs() {
        return link.loop().inEventLoop() ? SHORT_READ_MS : Math.max(SHORT_READ_MS, getHeartbeatWaitTimeMs());
    }

    private void send(AppendEntriesRequestProto request) {
        int count = request.getEntriesCount();
        boolean heartbeat = count == 0;
        Sent sent = window.send(
                heartbeat ? getFollower().getNextIndex() : request.getEntries(0).getIndex(),
                heartbeat,
                request.getSerializedSize(),
                Timestamp.currentTime());
        if (!heartbeat) {
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
            if (admission != null) {
                admission.sent(sent.firstIndex(), request.getSerializedSize());
            }
        }
        asked = true;
        idle.sent(request);
        commitNotice.carried();
        getFollower().updateLastRpcSendTime(heartbeat);
        link.append(request, new PeerLink.Reply() {
            @Override
            public void answered(byte[] body) {
                try {
                    deliver(new Answer(sent, AppendEntriesReplyProto.parseFrom(body)));
                } catch (IOException e) {
                    deliver(new Failure(sent, e));
                }
            }

            @Override
            public void failed(IOException cause) {
                // A broker that starts or dies fails thousands at once, which must not keep the loop from its sockets.
                deliverLater(new Failure(sent, cause));
            }
        });
    }

    private void handle(Object event) {
        if (event instanceof Answer answer) {
            failing = false;
            window.ended(answer.sent());
            onAnswer(answer.sent(), answer.reply());
        } else if (event instanceof Failure failure) {
            failing = true;
            window.ended(failure.sent());
            onFailure(failure.sent(), failure.cause());
        } else if (event instanceof SnapshotRequest.Answer answer) {
            snapshot.onAnswer(answer);
        } else if (event instanceof Opened) {
            resend(); // a rejection may still be on its way, and must not start another wait
            window.unreachable();
            window.delay(link.nanoTime(), 0);
        }
    }

    @Override
    public boolean onFollowerTerm(long term) {
        return VotingRights.endIfAbandoned(getServer(), term) || super.onFollowerTerm(term);
    }

    private void onAnswer(Sent sent, AppendEntriesReplyProto reply) {
        FollowerInfo follower = getFollower();
        follower.updateLastRespondedAppendEntriesSendTime(sent.time());
        follower.updateLastRpcResponseTime();
        boolean probed = window.isProbing();
        window.answered(sent);
        switch (reply.getResult()) {
            case SUCCESS -> {
                if (!probed || unsent() <= 0) { // the backoff must keep growing if only appends with entries fail
                    window.accepted();
                }
                idle.accepted(reply);
                follower.getErrorState().updateErrorCount(false);
                getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
                long matched = matchIndex(reply);
                if (follower.updateMatchIndex(matched)) {
                    follower.updateNextIndex(matched + 1);
                    getLeaderState().onFollowerSuccessAppendEntries(follower);
                }
                if (search != null && window.isCurrent(sent)) {
                    search.accepted();
                    goOn(search);
                }
            }
            case NOT_LEADER -> {
                LOG.info("follower has a later term follower={} term={}", follower.getName(), reply.getTerm());
                if (onFollowerTerm(reply.getTerm())) {
                    return;
                }
                backOff();
            }
            case INCONSISTENCY -> {
                if (window.isCurrent(sent)) { // the others on their way were refused for the same reason
                    LOG.info(
                            "follower lacks what comes before follower={} next={}",
                            follower.getName(),
                            reply.getNextIndex());
                    refused(sent.firstIndex(), reply);
                }
            }
            default -> throw new IllegalStateException("append result " + reply.getResult());
        }
        getLeaderState().onAppendEntriesReply(this, reply);
        rounds.onReply(this, reply);
    }

    /**
     * The response to a heartbeat has no match index, and a follower rejects entries that it has already committed. After a lost
     * response, only its commit index therefore shows that it has them. Entries that the leader has not committed are never
     * counted this way.
     */
    private long matchIndex(AppendEntriesReplyProto reply) {
        return Math.max(
                reply.getMatchIndex(),
                Math.min(reply.getFollowerCommit(), getRaftLog().getLastCommittedIndex()));
    }

    private void refused(long first, AppendEntriesReplyProto reply) {
        long told = reply.getNextIndex();
        if (search != null) {
            search.refused(told);
            goOn(search);
            return;
        }
        FollowerInfo follower = getFollower();
        long matched = follower.getMatchIndex();
        long agreed = Math.max(getRaftLog().getStartIndex(), Math.max(matched, reply.getFollowerCommit()) + 1);
        if (agreed < told && told < first) {
            search = new DivergenceSearch(agreed, told);
            goOn(search);
        } else {
            newEpoch();
            follower.setNextIndex(AppendWindow.nextAfterInconsistency(
                    first, told, matched, getRaftLog().getNextIndex()));
            backOffAfterFirst();
        }
    }

    private void goOn(DivergenceSearch divergence) {
        newEpoch();
        getFollower().setNextIndex(divergence.place());
        if (divergence.isOver()) {
            search = null;
        }
    }

    private void onFailure(Sent sent, IOException cause) {
        if (!window.isCurrent(sent)) {
            return;
        }
        if (window.failures() == 0 && link.isUp() && !(cause instanceof NotOpenException)) {
            LOG.info(
                    "append failed, sending again follower={} cause={}",
                    getFollower().getName(),
                    cause.toString());
        }
        resend();
        countFailure();
        window.unreachable();
        if (cause instanceof NotOpenException) {
            window.awaitOpening(link.nanoTime(), link.userCount());
        } else {
            window.delayProbe(
                    link.nanoTime(), link.userCount(), getServer().properties().minRpcTimeoutMs() / 2);
        }
    }

    /** What was not acknowledged is sent again, from its first entry on. */
    private void resend() {
        Sent first = window.first();
        if (first != null) {
            getFollower()
                    .setNextIndex(Math.max(first.firstIndex(), getFollower().getMatchIndex() + 1));
        }
        newEpoch();
    }

    private void newEpoch() {
        window.newEpoch();
        commitNotice.lost();
        asked = false;
    }

    /** A follower that was away needs one such round; one that keeps refusing (it is copying a snapshot, say) is not pressed. */
    private void backOffAfterFirst() {
        countFailure();
        if (window.failures() > 1) {
            window.delay(link.nanoTime());
        }
    }

    private void backOff() {
        countFailure();
        window.delay(link.nanoTime());
    }

    private void countFailure() {
        window.failed();
        getFollower().getErrorState().updateErrorCount(true);
    }

    /** A follower commits only what it has flushed, so the notice waits for its responses. Without a notice, the usual delay applies. */
    private void notifyReaders() {
        if (!hasPendingDataRequests()
                && commitNotice.isUnknown(
                        getRaftLog().getLastCommittedIndex(), getFollower().getCommitIndex())) {
            tellByNotice();
        }
    }

    /** While entries are on their way an empty append may not name a commit, and the next one with entries will. */
    private boolean isToTell() {
        if (hasPendingDataRequests()) {
            commitNotice.carried();
            return false;
        }
        return commitNotice.isDue(
                getRaftLog().getLastCommittedIndex(), getFollower().getCommitIndex());
    }

    /** Together with what the others of this connection have to tell, instead of by an append of its own; false where that cannot be. */
    private boolean tellByNotice() {
        long commit = getRaftLog().getLastCommittedIndex();
        TermIndex entry = link.takesCommits() ? getRaftLog().getTermIndex(commit) : null;
        if (entry == null) {
            return false;
        }
        link.tell(new CommitNotice(group(), getServer().getInfo().getCurrentTerm(), entry.getIndex(), entry.getTerm()));
        commitNotice.told(commit);
        return true;
    }

    private long waitMs() {
        long delayNanos = Math.max(0, window.delayNanos(link.nanoTime()));
        if (delayed || delayNanos > 0) { // a delay that has expired since it stopped this turn leaves entries to send
            return TimeUnit.NANOSECONDS.toMillis(delayNanos) + 1; // until then nothing is sent, not even a heartbeat
        }
        if (holdingBack) {
            return Admission.THROTTLE_POLL.toMillis();
        }
        long wait = window.hasRoomForHeartbeat()
                ? Math.max(1, getHeartbeatWaitTimeMs())
                : getServer().properties().minRpcTimeoutMs();
        return commitNotice.waits() ? Math.min(wait, commitDelayMs) : wait;
    }

    private void arm(long ms) {
        if (together && !holdingBack && window.delayNanos(link.nanoTime()) <= 0) {
            timer.togetherIn(ms);
        } else {
            timer.in(ms);
        }
    }

    private void noteDistance() {
        if (entries.slow() || mayReadDisk()) {
            turns.moveToPool();
        } else {
            turns.moveToLoop();
        }
    }
}
