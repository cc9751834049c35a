package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Applies committed entries to the state machine, takes its checkpoints and purges the log. */
final class Applier {

    /** Other tasks get a turn after so many entries. */
    private static final int ENTRIES_PER_TASK = 8;

    /** A broker with many groups divides the configured entries by this much. A short run needs that to reach checkpoints. */
    private static final int CHECKPOINT_SHARE = 8;

    private record Waiter(long index, CompletableFuture<Void> applied) {}

    private final Replica replica;
    private final StateMachine machine;
    private final List<Waiter> waiters = new ArrayList<>();
    private long commitIndex;
    private long appliedIndex;
    private long checkpointIndex;
    private long requestedIndex;
    private boolean scheduled;

    Applier(Replica replica, LogPosition checkpoint) {
        this.replica = replica;
        this.machine = replica.machine;
        restart(checkpoint);
    }

    /** Continues after a checkpoint or an installed snapshot. */
    void restart(LogPosition position) {
        commitIndex = position.index();
        appliedIndex = position.index();
        checkpointIndex = position.index();
        requestedIndex = position.index();
        completeWaiters();
    }

    long commitIndex() {
        return commitIndex;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    long checkpointIndex() {
        return checkpointIndex;
    }

    void commit(long index) {
        commitIndex = Math.max(commitIndex, index);
        if (replica.config.commitEntries()) {
            // The entry that records the commit index may itself be lost.
            replica.stored.commitIndex = Math.max(replica.stored.commitIndex, appliedIndex);
        }
        wake();
    }

    void wake() {
        if (!scheduled && hasWork()) {
            scheduled = true;
            replica.soon(this::run);
        }
    }

    CompletableFuture<Void> await(long index) {
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        waiters.add(waiter);
        completeWaiters();
        return waiter.applied();
    }

    void close() {
        List<Waiter> failed = List.copyOf(waiters);
        waiters.clear();
        failed.forEach(waiter -> waiter.applied()
                .completeExceptionally(new BrokerException(ErrorCode.NOT_READY, "The group is closing.")));
    }

    private boolean hasWork() {
        return appliedIndex < Math.min(commitIndex, replica.log.flushedIndex()) && !replica.fenced();
    }

    private void run() {
        scheduled = false;
        for (int i = 0; i < ENTRIES_PER_TASK && hasWork(); i++) {
            apply(replica.log.get(appliedIndex + 1));
        }
        if (replica.fenced()) {
            return;
        }
        completeWaiters();
        if (appliedIndex - Math.max(checkpointIndex, requestedIndex)
                >= replica.config.checkpointEntries() / CHECKPOINT_SHARE) {
            requestedIndex = appliedIndex;
            if (!machine.requestCheckpoint()) {
                var unused = checkpoint();
            }
        }
        if (machine.checkpointed().index() > checkpointIndex) {
            checkpointIndex = machine.checkpointed().index();
            purge();
        }
        wake();
    }

    private void apply(LogItem item) {
        replica.host.raft.applied(replica.id, item.position());
        Outcome outcome = Outcome.DONE;
        try {
            if (item.command() == null) {
                machine.skip(item.position());
            } else {
                outcome = machine.apply(item.entry());
            }
        } catch (RuntimeException e) {
            replica.machineFailed("apply " + item.position(), e);
            return;
        }
        appliedIndex = item.index();
        if (replica.leader != null) {
            replica.leader.applied(item, outcome);
        }
    }

    CompletableFuture<Long> checkpoint() {
        try {
            checkpointIndex = machine.checkpoint().index();
        } catch (IOException e) {
            replica.reached("checkpoint failed");
            return CompletableFuture.failedFuture(new BrokerException(ErrorCode.INTERNAL, "checkpoint: " + e, e));
        } catch (RuntimeException e) {
            replica.machineFailed("checkpoint", e);
            return CompletableFuture.failedFuture(e);
        }
        purge();
        return CompletableFuture.completedFuture(checkpointIndex);
    }

    /** A leader keeps some entries for followers that lag. */
    void purge() {
        long needed = replica.leader == null ? Long.MAX_VALUE : replica.leader.lowestMatchIndex();
        long index = Math.min(checkpointIndex, Math.max(needed, checkpointIndex - replica.config.laggingEntriesMax()));
        if (index > replica.log.before().index() && !replica.fenced()) {
            replica.log.purge(index);
            replica.writer.purged();
        }
    }

    private void completeWaiters() {
        if (!waiters.isEmpty()) {
            List<Waiter> done = waiters.stream()
                    .filter(waiter -> waiter.index() <= appliedIndex)
                    .toList();
            waiters.removeIf(waiter -> waiter.index() <= appliedIndex);
            done.forEach(waiter -> waiter.applied().complete(null));
        }
    }
}
