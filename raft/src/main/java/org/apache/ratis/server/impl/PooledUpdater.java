package org.apache.ratis.server.impl;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.raft.log.GroupLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Preconditions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a group's committed entries and takes its checkpoints, as {@link StateMachineUpdater} does in a thread. The machine has applied an
 * entry when its call returns.
 */
final class PooledUpdater extends StateMachineUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(PooledUpdater.class);

    /** A longer backlog would hold up the loop. */
    private static final int ROUND_ENTRIES_MAX = 64;

    private enum State {
        RUNNING,
        RELOAD,
        BROKEN,
        STOPPED
    }

    private final RaftServerImpl server;
    private final StateMachine machine;
    private final UpdatedMachine updated;
    private final GroupLog log;
    private final ConfigurationHistory configurations;
    private final SerialStep serialStep;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final Queue<CompletableFuture<Long>> checkpointRequests = new ConcurrentLinkedQueue<>();
    private volatile State state = State.RUNNING;

    // used only by the step
    private long applied;
    private long checkpointed;

    /** After a failed checkpoint, none is overdue before this entry is applied. */
    private long retryIndex = Long.MIN_VALUE;

    /** The checkpoint after which the machine was asked for the next one. */
    private long delegatedAfter = Long.MIN_VALUE;

    PooledUpdater(RaftServerImpl server, UpdatedMachine updated, GroupRuntime runtime) {
        super(
                server.getStateMachine(),
                server,
                server.getState(),
                server.getState().getLog().getSnapshotIndex(),
                server.getRaftServer().getProperties(),
                server.getState().getReadRequests().getAppliedIndexConsumer());
        this.server = server;
        this.machine = server.getStateMachine();
        this.updated = updated;
        this.log = (GroupLog) server.getState().getLog();
        this.configurations = new ConfigurationHistory(server.getState());
        this.applied = log.getSnapshotIndex();
        this.checkpointed = applied;
        this.serialStep = new SerialStep(runtime, this::step, runtime.rounds(), this::tryApply);
    }

    @Override
    void start() {
        serialStep.wake();
    }

    @Override
    void notifyUpdater() {
        serialStep.wakeSoon();
    }

    @Override
    void reloadStateMachine() {
        state = State.RELOAD;
        serialStep.wake();
    }

    /** Completes with the index of a checkpoint that covers everything committed before the call. */
    CompletableFuture<Long> requestCheckpoint() {
        CompletableFuture<Long> request = new CompletableFuture<>();
        checkpointRequests.add(request);
        serialStep.wake();
        return request;
    }

    /** Waits until what is committed now has been applied, and the machine is closed. */
    @Override
    void stopAndJoin() throws InterruptedException {
        stopping.set(true);
        if (state == State.BROKEN) {
            stop(); // maybe by the very step that found it broken
            return;
        }
        serialStep.wake();
        stopped.await();
    }

    /** Also by who closes a group in the moment in which it breaks. */
    private synchronized void stop() {
        if (state == State.STOPPED) {
            return;
        }
        state = State.STOPPED;
        try {
            machine.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot close state machine group={}", server.getMemberId(), e);
        } finally {
            stopped.countDown();
        }
    }

    private void step() {
        List<CompletableFuture<Long>> requests = new ArrayList<>(0);
        while (!checkpointRequests.isEmpty()) {
            requests.add(checkpointRequests.remove());
        }
        if (stopped.getCount() > 0) {
            step(requests);
        }
        requests.forEach(request -> reject(request, "the replica is closing or loading a snapshot"));
    }

    /** Has no effect on a request that is complete. */
    private static void reject(CompletableFuture<Long> request, @Nullable String reason) {
        if (!request.isDone()) {
            request.completeExceptionally(
                    new BrokerException(ErrorCode.NOT_READY, "cannot take a checkpoint: " + reason));
        }
    }

    private void step(List<CompletableFuture<Long>> requests) {
        try {
            if (state == State.RELOAD) {
                reload();
            }
            if (state == State.RUNNING) {
                apply();
                if (state == State.RUNNING && !stopping.get()) {
                    checkpointed(updated.adoptCheckpoint());
                }
                if (state == State.RUNNING && (!requests.isEmpty() || isCheckpointOverdue())) {
                    checkpoint(requests);
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
        if (stopping.get() && state != State.STOPPED) {
            stop();
        }
    }

    private void fail(Throwable cause) {
        LOG.error("entries cannot be applied group={} applied={}", server.getMemberId(), applied, cause);
        state = State.BROKEN;
        server.close();
    }

    /** Applies entries until one may wait for the disk. Returns false if any work is left. */
    private boolean tryApply() {
        try {
            long committed = log.getLastCommittedIndex();
            if (committed - applied > ROUND_ENTRIES_MAX) {
                return false;
            }
            while (state == State.RUNNING && applied < committed) {
                LogEntryProto entry = log.getIfCached(applied + 1);
                if (entry == null
                        || !entry.hasStateMachineLogEntry()
                        || !updated.appliesFromMemory(entry.getStateMachineLogEntry())) {
                    return false;
                }
                apply(entry);
            }
            return state == State.RUNNING
                    && !stopping.get()
                    && checkpointRequests.isEmpty()
                    && !updated.hasNewCheckpoint()
                    && !isCheckpointOverdue();
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
            return false;
        }
    }

    private void apply() throws IOException {
        while (state == State.RUNNING && applied < log.getLastCommittedIndex()) {
            LogEntryProto entry = log.get(applied + 1);
            if (entry == null) {
                return; // covered by a snapshot that is about to be loaded
            }
            apply(entry);
        }
    }

    private void apply(LogEntryProto entry) throws IOException {
        if (entry.hasConfigurationEntry()) {
            confirm(entry);
        } else if (entry.hasStateMachineLogEntry()) {
            updated.apply(entry);
        } else {
            machine.event().notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
        }
        applied++;
    }

    /** Unlike Ratis, it leaves storing the configuration to the machine, which writes it only if it has changed. */
    private void confirm(LogEntryProto entry) {
        machine.event().notifyConfigurationChanged(entry.getTerm(), entry.getIndex(), entry.getConfigurationEntry());
        server.getRole().getLeaderState().ifPresent(leader -> leader.checkReady(entry));
        configurations.committed(entry.getIndex());
        machine.event().notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
    }

    private void reload() throws IOException {
        Preconditions.assertTrue(machine.getLifeCycleState() == LifeCycle.State.PAUSED);
        machine.reinitialize();
        SnapshotInfo snapshot = Objects.requireNonNull(machine.getLatestSnapshot(), "snapshot");
        checkpointed = snapshot.getIndex();
        applied = checkpointed;
        state = State.RUNNING;
    }

    /** A checkpoint in the background does not pause applying, so it gets as many entries again to finish. */
    private boolean isCheckpointOverdue() {
        long entries = applied - checkpointed;
        long entriesMax = updated.checkpointEntries();
        if (entries < entriesMax || applied < retryIndex || stopping.get()) {
            return false;
        }
        if (delegatedAfter != checkpointed && updated.requestCheckpoint()) {
            delegatedAfter = checkpointed;
        }
        return delegatedAfter != checkpointed || entries >= 2 * entriesMax;
    }

    private void checkpoint(List<CompletableFuture<Long>> requests) {
        try {
            long index = applied == checkpointed ? checkpointed : machine.takeSnapshot();
            requests.forEach(request -> request.complete(index));
            checkpointed(index);
        } catch (IOException e) {
            LOG.warn("cannot take a checkpoint group={} cause={}", server.getMemberId(), e.toString());
            retryIndex = applied + updated.checkpointEntries();
            requests.forEach(request -> reject(request, e.getMessage()));
        }
    }

    private void checkpointed(long index) {
        Preconditions.assertTrue(index <= applied, () -> "checkpoint " + index + " > applied " + applied);
        checkpointed = Math.max(checkpointed, index);
    }
}
