package io.gq.partition.leader;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * How a partition's leader logs every command that is not an append. A command is built from its timestamp, which is the clock's time but never
 * earlier than that of the last applied entry. Thread-safe; never blocks.
 */
public record LeaderContext(PartitionStateMachine machine, ReplicatedGroup group, InstantSource clock) {

    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);

    /** For commands that must not advance the time of the log. */
    public static LeaderContext untimed(PartitionStateMachine machine, ReplicatedGroup group) {
        return new LeaderContext(machine, group, InstantSource.fixed(Instant.EPOCH));
    }

    public boolean leads() {
        return machine.leaderTerm() != PartitionStateMachine.NOT_LEADING;
    }

    /** Returns the term that this replica leads, or throws NOT_LEADER. */
    public long checkLeads() {
        long term = machine.leaderTerm();
        if (term == PartitionStateMachine.NOT_LEADING) {
            throw notLeader();
        }
        return term;
    }

    /**
     * Completes once a majority has confirmed that this replica still leads, and fails with a retriable error otherwise. A replaced leader
     * lacks what its successor has acknowledged, so it must not report anything as absent without this.
     */
    public CompletableFuture<Void> confirm() {
        return confirm(machine.leaderTerm());
    }

    private CompletableFuture<Void> confirm(long term) {
        if (term == PartitionStateMachine.NOT_LEADING) {
            return CompletableFuture.failedFuture(notLeader());
        }
        return group.readBarrier(BARRIER_TIMEOUT).handle((passed, failure) -> {
            Leadership now = group.leadership();
            if (now.role() != Leadership.Role.LEADER || now.term() != term) {
                throw notLeader(); // a follower's barrier passes too
            }
            if (failure != null) {
                throw new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        "No majority of group " + machine.group() + " has confirmed its leader.",
                        failure);
            }
            return null;
        });
    }

    /** Fails with a rejection that this replica decided from its state in the given term. A final one is {@linkplain #confirm confirmed} first. */
    public <T> CompletableFuture<T> reject(long term, BrokerException rejection) {
        return rejection.code().retriable()
                ? CompletableFuture.failedFuture(rejection)
                : confirm(term).thenCompose(confirmed -> CompletableFuture.failedFuture(rejection));
    }

    private BrokerException notLeader() {
        return new BrokerException(ErrorCode.NOT_LEADER, "This replica does not lead group " + machine.group() + ".");
    }

    /** Completes with the state machine's reply once the command is applied. A rejection fails it with a {@link BrokerException}. */
    public CompletableFuture<ByteBuffer> propose(LongFunction<PartitionCommand> command) {
        return submit(command, 0).thenApply(outcome -> {
            if (outcome.error() != null) {
                throw new BrokerException(outcome.error(), outcome.message());
            }
            return outcome.reply();
        });
    }

    /**
     * Like {@link #propose}, but a rejection is a result.
     *
     * @param paddedBytes the size to which a trim, a compaction or an eviction is padded; 0 for no padding
     */
    public CompletableFuture<Outcome> submit(LongFunction<PartitionCommand> command, int paddedBytes) {
        PartitionCommand stamped = command.apply(Math.max(machine.lastTimestampMs(), clock.millis()));
        ByteBuffer encoded =
                paddedBytes == 0 ? CommandCodec.encode(stamped) : CommandCodec.encodePadded(stamped, paddedBytes);
        machine.metrics().proposed(0, encoded.remaining());
        return group.propose(encoded, null);
    }
}
