package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.raft.GroupMembers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One term of a leader: its proposals, the commit index, confirmations of its leadership, and its transfer. */
final class Leader {

    private record Proposal(long index, CompletableFuture<Outcome> outcome) {}

    private record Read(long round, long index, CompletableFuture<Long> confirmed) {}

    private final Replica replica;
    private final RaftLog log;
    private final MemberChanges changes;
    private final Map<PeerId, Progress> followers = new LinkedHashMap<>();
    private final Deque<Proposal> proposals = new ArrayDeque<>();
    private final Deque<Read> reads = new ArrayDeque<>();
    private @Nullable PeerId successor;
    private long round;
    private boolean ready;
    private boolean sending;

    Leader(Replica replica) {
        this.replica = replica;
        this.log = replica.log;
        this.changes = new MemberChanges(replica, this);
    }

    static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    void start() {
        var unused = configure(log.members());
        replica.later(heartbeatNanos(), this::heartbeat);
    }

    boolean ready() {
        return ready;
    }

    long round() {
        return round;
    }

    MemberChanges changes() {
        return changes;
    }

    Map<PeerId, Progress> followers() {
        return followers;
    }

    long lowestMatchIndex() {
        return followers.values().stream()
                .mapToLong(follower -> follower.matchIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload) {
        if (successor != null) {
            throw new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "The leadership is being transferred.");
        } else if (proposals.size() >= replica.config.pendingEntriesMax()) {
            replica.reached("proposal throttled");
            throw new BrokerException(ErrorCode.THROTTLED, "The group has too many pending proposals.");
        }
        String refusal = ready
                ? replica.machine.verify(replica.stored.term, command.asReadOnlyBuffer())
                : "The leader is not ready.";
        if (refusal != null) {
            throw new BrokerException(ErrorCode.NOT_READY, refusal);
        }
        return append(copy(command), payload != null && payload.hasRemaining() ? copy(payload) : null, null);
    }

    /** Appends a configuration, and completes when it is applied. */
    CompletableFuture<Outcome> configure(GroupMembers members) {
        List<PeerId> peers = Stream.concat(members.voters().stream(), members.learners().stream())
                .toList();
        List.copyOf(followers.keySet()).stream()
                .filter(peer -> !peers.contains(peer))
                .forEach(this::forget);
        peers.stream().filter(peer -> !peer.equals(replica.self)).forEach(this::track);
        return append(null, null, members);
    }

    Progress track(PeerId peer) {
        return followers.computeIfAbsent(
                peer, unused -> new Progress(replica, peer, log.last().index() + 1));
    }

    void forget(PeerId peer) {
        Optional.ofNullable(followers.remove(peer)).ifPresent(Progress::end);
    }

    private CompletableFuture<Outcome> append(
            @Nullable ByteBuffer command, @Nullable ByteBuffer payload, @Nullable GroupMembers members) {
        LogPosition position = new LogPosition(replica.stored.term, log.last().index() + 1);
        Proposal proposal = new Proposal(position.index(), new CompletableFuture<>());
        proposals.add(proposal);
        replica.writer.append(new LogItem(position, command, payload, members));
        sendSoon();
        return proposal.outcome();
    }

    /** Completes with the present commit index, once a majority has confirmed that this replica still leads. */
    CompletableFuture<Long> readIndex() {
        Read read = new Read(++round, replica.applier.commitIndex(), new CompletableFuture<>());
        reads.add(read);
        sendSoon();
        return read.confirmed();
    }

    /** Acts on whatever the followers and the own disk have confirmed. */
    void commit() {
        long index = log.last().index();
        while (index > replica.applier.commitIndex() && !isStored(index)) {
            index--;
        }
        if (index > replica.applier.commitIndex() && log.position(index).term() == replica.stored.term) {
            replica.applier.commit(index);
            sendSoon();
        }
        changes.advance();
        Progress next = successor == null ? null : followers.get(successor);
        if (next != null && next.matchIndex == log.last().index()) {
            long term = replica.stored.term;
            replica.send(Objects.requireNonNull(successor), other -> {
                if (other.stored.term == term) {
                    other.elections.stand();
                }
            });
        }
        while (!reads.isEmpty()
                && isQuorum(follower -> follower.round >= reads.element().round())) {
            Read read = reads.remove();
            read.confirmed().complete(read.index());
        }
    }

    private boolean isStored(long index) {
        return replica.isQuorum(
                peer -> (peer.equals(replica.self) ? log.flushedIndex() : track(peer).matchIndex) >= index);
    }

    private boolean isQuorum(Predicate<Progress> condition) {
        return replica.isQuorum(peer -> peer.equals(replica.self) || condition.test(track(peer)));
    }

    void applied(LogItem item, Outcome outcome) {
        if (!ready && item.position().term() == replica.stored.term) {
            replica.machine.lead(replica.stored.term);
            ready = true;
            replica.leadershipChanged();
        }
        if (!proposals.isEmpty() && proposals.element().index() == item.index()) {
            proposals.remove().outcome().complete(outcome);
        }
    }

    /** Takes no proposals until the peer has taken over, or the timeout has passed. */
    void transferTo(PeerId peer, Duration timeout) {
        if (successor != null || changes.inProgress()) {
            throw new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "Another change of the group is in progress.");
        }
        successor = peer;
        track(peer).send();
        replica.later(timeout.toNanos(), () -> successor = null);
    }

    boolean transferring() {
        return successor != null;
    }

    void end() {
        followers.values().forEach(Progress::end);
        if (!proposals.isEmpty()) {
            replica.reached("proposal with an unknown outcome");
        }
        while (!proposals.isEmpty()) {
            proposals
                    .remove()
                    .outcome()
                    .completeExceptionally(new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "The leadership ended."));
        }
        while (!reads.isEmpty()) {
            reads.remove()
                    .confirmed()
                    .completeExceptionally(new BrokerException(ErrorCode.NOT_LEADER, "The leadership ended."));
        }
        changes.abort(admission -> true, ErrorCode.NOT_LEADER);
    }

    private void sendSoon() {
        if (!sending) {
            sending = true;
            replica.soon(() -> {
                sending = false;
                if (leads()) {
                    followers.values().forEach(Progress::sendIfNews);
                    commit();
                }
            });
        }
    }

    private void heartbeat() {
        if (!leads()) {
            return;
        }
        if (!isQuorum(follower -> follower.heardWithin(replica.config.electionTimeoutMax()))) {
            replica.reached("leader lost its majority");
            replica.follow(null);
            return;
        }
        followers.values().forEach(Progress::send);
        changes.advance();
        replica.later(heartbeatNanos(), this::heartbeat);
    }

    private boolean leads() {
        return equals(replica.leader);
    }

    private long heartbeatNanos() {
        return replica.config.electionTimeoutMin().toNanos() / 2;
    }
}
