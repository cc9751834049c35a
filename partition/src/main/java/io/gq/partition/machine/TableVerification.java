package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.Entry;
import io.gq.core.time.Waits;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.producer.ProducerState;
import io.gq.partition.state.producer.StoredProducers;
import io.gq.partition.table.FrozenRows;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Computes a digest of a replica's rows and producers that can be compared with those of the other replicas, also under load. Every replica is
 * first told to {@link #expect} a token. The leader then logs a {@link #marker} with that token, at which each replica freezes its tables.
 * The marker is a trim that deletes nothing, so every version can apply it. Thread-safe.
 */
public final class TableVerification {

    private final AppliedState applied;
    private final PartitionTables tables;
    private final Map<Long, CompletableFuture<Frozen>> expected = new ConcurrentHashMap<>();

    /** @param index of the last entry that the digest covers */
    public record Digest(long index, String sha256) {}

    private record Frozen(long index, Map<Long, ProducerState> producers, FrozenRows rows) {}

    TableVerification(AppliedState applied, PartitionTables tables) {
        this.applied = applied;
        this.tables = tables;
    }

    /** @param token not negative. The caller ends with {@link #digest} or {@link #release}. */
    public void expect(long token) {
        expected.putIfAbsent(token, new CompletableFuture<>());
    }

    /** Returns the command to propose. The token travels as a time before 1970, by which no producer has expired. */
    public PartitionCommand marker(long token) {
        if (token < 0) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "token: " + token + " (expected: >= 0)");
        }
        return new PartitionCommand.Trim(applied.lastTimestampMs(), 0, ~token);
    }

    /** Called after each entry, before the next is applied. */
    void applied(Entry entry) {
        if (!expected.isEmpty() && LoggedCommands.decode(entry) instanceof PartitionCommand.Trim trim) {
            CompletableFuture<Frozen> waiting = expected.get(~trim.producersBeforeMs());
            if (waiting != null) {
                freezeInto(waiting);
            }
        }
    }

    private void freezeInto(CompletableFuture<Frozen> waiting) {
        try {
            Frozen frozen = freeze();
            if (!waiting.complete(frozen)) {
                frozen.rows().close();
            }
        } catch (BrokerException e) {
            waiting.completeExceptionally(e); // a verification must not stop the replica
        }
    }

    private Frozen freeze() {
        synchronized (applied) {
            return new Frozen(
                    applied.position().index(),
                    tables.producers().all(),
                    tables.rows().freeze());
        }
    }

    /** Reads all rows as of the token's marker, or as of now if the marker is not applied within the wait. Holds no lock while it reads. */
    public Digest digest(long token, Duration wait, Waits waits) throws InterruptedException {
        try {
            Frozen frozen = await(token, wait, waits);
            try (FrozenRows rows = frozen.rows()) {
                return new Digest(
                        frozen.index(), rows.sha256(StoredProducers.encode(new TreeMap<>(frozen.producers()))));
            }
        } finally {
            release(token);
        }
    }

    private Frozen await(long token, Duration wait, Waits waits) throws InterruptedException {
        CompletableFuture<Frozen> marked = expected.get(token);
        try {
            return marked == null ? freeze() : waits.get(marked, wait);
        } catch (TimeoutException | ExecutionException | CancellationException e) {
            return freeze();
        }
    }

    /** Releases what is frozen for the token. May be called repeatedly. */
    public void release(long token) {
        CompletableFuture<Frozen> marked = expected.remove(token);
        if (marked != null && !marked.cancel(false) && !marked.isCompletedExceptionally()) {
            marked.join().rows().close();
        }
    }

    void close() {
        expected.keySet().forEach(this::release);
    }
}
