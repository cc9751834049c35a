package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.impl.DirectAppends;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * The entries that this replica has appended as the leader and not yet applied, in log order, with their payloads. Each completes exactly
 * once: when it is applied, or with an unknown outcome when the leadership ends. Thread-safe.
 */
final class Proposals {
    /** Appends to the leader's log, in the order of the calls. */
    interface Log {
        void append(DirectAppends.NextEntry next) throws IOException;
    }

    private static final class Proposal {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        final int bytes;

        /** The default instance until it has a place in the log. */
        LogEntryProto entry = LogEntryProto.getDefaultInstance();

        Proposal(int bytes) {
            this.bytes = bytes;
        }
    }

    private final GroupId group;
    private final RaftConfig config;

    /** Ratis requires a client and a call in each entry when version 0.3.0 applies it. */
    private final ByteString clientId = ClientId.randomId().toByteString();

    private final Deque<Proposal> pending = new ArrayDeque<>();
    private long pendingBytes;
    private long calls;

    Proposals(GroupId group, RaftConfig config) {
        this.group = group;
        this.config = config;
    }

    /** As {@link io.gq.core.replication.ReplicatedGroup#propose}. The bytes are not copied. */
    CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload, Log log) {
        Proposal proposal = new Proposal(command.remaining() + (payload == null ? 0 : payload.remaining()));
        try {
            checkSize("entryBytes", proposal.bytes, config.entryBytesMax());
            checkSize("headerBytes", command.remaining(), config.headerBytesMax());
            log.append((term, index) -> add(proposal, term, index, body(command, payload)));
        } catch (IOException | RuntimeException e) {
            // An entry in the log may still be committed by the next leader.
            proposal.outcome.completeExceptionally(
                    withdraw(proposal)
                            ? new BrokerException(
                                    ErrorCode.OUTCOME_UNKNOWN, "failed after the entry was appended: " + e, e)
                            : Replies.exception(e));
        }
        return proposal.outcome;
    }

    private static void checkSize(String name, int bytes, int bytesMax) {
        if (bytes > bytesMax) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE, name + ": " + bytes + " (expected: <= " + bytesMax + ")");
        }
    }

    private StateMachineLogEntryProto.Builder body(ByteBuffer command, @Nullable ByteBuffer payload) {
        StateMachineLogEntryProto.Builder body = StateMachineLogEntryProto.newBuilder()
                .setClientId(clientId)
                .setLogData(UnsafeByteOperations.unsafeWrap(command));
        if (payload != null && payload.hasRemaining()) {
            body.setStateMachineEntry(StateMachineEntryProto.newBuilder()
                    .setStateMachineData(UnsafeByteOperations.unsafeWrap(payload))
                    .build());
        }
        return body;
    }

    private synchronized LogEntryProto add(
            Proposal proposal, long term, long index, StateMachineLogEntryProto.Builder body) {
        if (pending.size() >= config.pendingEntriesMax()
                || (!pending.isEmpty() && pendingBytes + proposal.bytes > config.pendingBytesMax())) {
            throw new BrokerException(
                    ErrorCode.THROTTLED,
                    "group " + group + " has too many pending proposals; the limits are " + config.pendingEntriesMax()
                            + " entries and " + config.pendingBytesMax() + " bytes");
        }
        proposal.entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(body.setCallId(++calls).build())
                .build();
        pending.add(proposal);
        pendingBytes += proposal.bytes;
        return proposal.entry;
    }

    /** Returns whether the proposal had a place in the log. */
    private synchronized boolean withdraw(Proposal proposal) {
        if (pending.remove(proposal)) {
            pendingBytes -= proposal.bytes;
        }
        return proposal.entry.hasStateMachineLogEntry();
    }

    /** Returns the pending entry at the index, with its payload. */
    synchronized @Nullable LogEntryProto find(long index) {
        Proposal oldest = pending.peek();
        if (oldest == null || index < oldest.entry.getIndex()) {
            return null;
        }
        for (Iterator<Proposal> newestFirst = pending.descendingIterator(); newestFirst.hasNext(); ) {
            LogEntryProto entry = newestFirst.next().entry;
            if (entry.getIndex() <= index) {
                return entry.getIndex() == index ? entry : null;
            }
        }
        return null;
    }

    /** Completes the proposal of an entry that was applied, if there is one. */
    void applied(LogPosition position, Outcome outcome) {
        Proposal first;
        synchronized (this) {
            first = pending.peek();
            if (first == null
                    || first.entry.getIndex() != position.index()
                    || first.entry.getTerm() != position.term()) {
                return;
            }
            pending.remove();
            pendingBytes -= first.bytes;
        }
        first.outcome.complete(outcome);
    }

    /** Fails all pending proposals with an unknown outcome. */
    void abandon(String reason) {
        List<Proposal> abandoned;
        synchronized (this) {
            abandoned = List.copyOf(pending);
            pending.clear();
            pendingBytes = 0;
        }
        for (Proposal proposal : abandoned) {
            proposal.outcome.completeExceptionally(new BrokerException(
                    ErrorCode.OUTCOME_UNKNOWN, "group " + group + " " + reason + " after the entry was appended"));
        }
    }
}
