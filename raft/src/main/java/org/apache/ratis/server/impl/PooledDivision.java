package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import io.gq.raft.internals.RatisInternals;
import io.gq.raft.transport.IoThreads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.function.CheckedSupplier;

/** Puts a group's steps into a pool, and gives the rest of the program what Ratis keeps to its own package. */
public final class PooledDivision {

    private PooledDivision() {}

    /** To be called when the group's machine is initialized: nothing of the group runs before that. */
    public static void install(
            RaftServer.Division division,
            UpdatedMachine machine,
            VotingRights.Origin origin,
            IoThreads threads,
            ElectionWindow elections,
            Scheduler scheduler) {
        RaftServerImpl server = (RaftServerImpl) division;
        GroupRuntime runtime = new GroupRuntime(threads.groups(), threads::inRound, scheduler);
        MemoizedSupplier<StateMachineUpdater> updater =
                JavaUtils.memoize(() -> new PooledUpdater(server, machine, runtime));
        try {
            ((ExecutorService) RatisInternals.value(server, "serverExecutor")).shutdown();
            RatisInternals.set(server, "serverExecutor", new GroupTasks(runtime));
            RatisInternals.set(server, "role", new PooledRole(server.getId(), runtime, elections, origin));
            RatisInternals.set(server.getState(), "stateMachineUpdater", updater);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Ratis version; gq requires 3.3.0", e);
        }
    }

    /** Makes a call whose tasks for this group are short and wait for nothing, as those of a heartbeat are: they run within it. */
    public static <T, E extends Exception> T inPlace(RaftServer.Division division, CheckedSupplier<T, E> call)
            throws E {
        return ((GroupTasks) ((RaftServerImpl) division).getServerExecutor()).inPlace(call);
    }

    /** Starts a membership change on the calling thread, which may hold the division's monitor. */
    public static CompletableFuture<RaftClientReply> setConfiguration(
            RaftServer.Division division, SetConfigurationRequest request) {
        try {
            return ((RaftServerImpl) division).setConfigurationAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ratis never forgets a transfer that fails as it starts, so the leader would reject writes for as long as the target is down. */
    public static void forgetFailedTransfer(RaftServer.Division division) {
        try {
            AtomicReference<?> pending = (AtomicReference<?>)
                    RatisInternals.value(((RaftServerImpl) division).getTransferLeadership(), "pending");
            pending.updateAndGet(transfer -> transfer instanceof TransferLeadership.PendingRequest request
                            && request.getReplyFuture().isDone()
                    ? null
                    : transfer);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Ratis version; gq requires 3.3.0", e);
        }
    }

    /** Fails the admission of a member that is still catching up, if there is one. */
    public static void abortStaging(RaftServer.Division division) {
        ((RaftServerImpl) division)
                .getRole()
                .getLeaderState()
                .ifPresent(leader -> ((PooledLeader) leader).abortStaging());
    }

    /** Ratis' own request cannot report a snapshot in progress, and shares the result of a checkpoint that began earlier. */
    public static CompletableFuture<Long> checkpoint(RaftServer.Division division) {
        return ((PooledUpdater) ((RaftServerImpl) division).getState().getStateMachineUpdater()).requestCheckpoint();
    }

    /** There is something to apply. */
    public static void wakeUpdater(RaftServer.Division division) {
        ((RaftServerImpl) division).getState().notifyStateMachineUpdater();
    }
}
