package io.gq.simulation.raft;

import io.gq.core.replication.PayloadStore;
import io.gq.raft.GroupFailure;
import io.gq.testing.SimulatedJournal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Stores a replica's entries: payloads in the state machine's files or in the journal, and only then the entries themselves. */
final class LogWriter {

    /** Lower than the broker's limit, so that both ways of storing a payload occur. */
    private static final int JOURNALED_BYTES_MAX = 2_000;

    private static final long UNSYNCED_WRITE_NANOS = 200_000;

    private record Write(long index, CompletableFuture<Void> payload) {}

    private final Replica replica;
    private final @Nullable PayloadStore payloads;
    private final Deque<Write> writes = new ArrayDeque<>();
    private boolean scheduled;

    LogWriter(Replica replica) {
        this.replica = replica;
        this.payloads = replica.machine.payloads();
    }

    void append(LogItem item) {
        replica.log.append(item);
        CompletableFuture<Void> stored = CompletableFuture.completedFuture(null);
        if (payloads != null && item.payload() != null) {
            try {
                stored = payloads.write(
                        item.position().term(),
                        item.index(),
                        item.entry().command(),
                        item.payload().asReadOnlyBuffer());
            } catch (RuntimeException e) {
                stored = CompletableFuture.failedFuture(e);
            }
        }
        writes.add(new Write(item.index(), stored));
        schedule();
    }

    void truncate(long fromIndex) {
        replica.note("truncates from " + fromIndex);
        replica.reached("uncommitted entries truncated");
        writes.removeIf(write -> write.index() >= fromIndex);
        replica.log.truncate(fromIndex);
        if (payloads != null) {
            payloads.truncate(fromIndex);
        }
    }

    boolean idle() {
        return writes.isEmpty();
    }

    void purged() {
        if (payloads != null) {
            payloads.purged(replica.log.before().index() + 1);
        }
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            replica.later(
                    replica.config.syncedLog()
                            ? replica.host.site.disk().syncNanos()
                            : replica.process.world().latencyNanos(UNSYNCED_WRITE_NANOS),
                    this::flush);
        }
    }

    private void flush() {
        scheduled = false;
        try {
            storePayloads();
            replica.host.site.disk().write();
            while (!writes.isEmpty() && writes.peek().payload().isDone() && !replica.fenced()) {
                Write write = writes.remove();
                write.payload().join();
                replica.log.flushed(write.index());
            }
        } catch (IOException | CompletionException e) {
            replica.fail(GroupFailure.Kind.STORAGE, "write of the Raft log", e);
        }
        if (replica.fenced()) {
            return;
        }
        if (!writes.isEmpty()) {
            schedule();
        }
        if (replica.leader != null) {
            replica.leader.commit();
        } else {
            replica.follower.acknowledge();
        }
        replica.applier.wake();
    }

    private void storePayloads() {
        if (payloads == null
                || writes.stream().allMatch(write -> write.payload().isDone())) {
            return;
        }
        SimulatedJournal journal = replica.stored.journal;
        if (journal == null || !journal.take(payloads, JOURNALED_BYTES_MAX)) {
            CompletableFuture<Void> flushed = payloads.flush(replica.log.last().index());
            if (flushed.isDone()) {
                flushed.join();
            }
        } else if (journal.isFull()) {
            replica.soon(() -> journal.reclaim(payloads));
        }
    }
}
