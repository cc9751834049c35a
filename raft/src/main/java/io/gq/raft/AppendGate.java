package io.gq.raft;

import io.gq.core.time.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/**
 * The door of one group for the appends of its leader. Entries go into the log one request after the other, in the order they came, and a
 * SUCCESS leaves only when it is true:
 *
 * <ul>
 *   <li>every request let in before has been dealt with, so that a truncation among them has reached the file;
 *   <li>the log is flushed up to the last entry of the request. Ratis gives entries that it holds in memory already no future of their
 *       own, so a request that was sent twice is otherwise acknowledged before its first copy is on disk, or although that failed;
 *   <li>the term is still the request's. A later leader may have replaced the entries before they were flushed.
 * </ul>
 *
 * <p>When a write of the log or its payload fails, the gate is closed before Ratis hears of it. Heartbeats carry nothing and pass by.
 */
final class AppendGate {

    /** What the gate has to know of its group. */
    interface Log {
        long flushIndex() throws IOException;

        long currentTerm() throws IOException;
    }

    /** Ratis' own way of appending. */
    interface Target {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;
    }

    /** A way of appending that never truncates, and completes only once the entries are flushed. */
    interface Direct {
        /** Returns null if it does not take the request. */
        @Nullable
        CompletableFuture<AppendEntriesReplyProto> tryAppend(AppendEntriesRequestProto request) throws IOException;
    }

    /** A change of the log that is no append, as a future that completes when it has reached the file. */
    interface Change {
        CompletableFuture<?> begin() throws IOException;
    }

    private static final Duration FLUSH_POLL = Duration.ofMillis(1);
    private static final int FLUSH_POLLS_MAX = 30_000;

    private final String group;
    private final Log log;
    private final Scheduler scheduler;
    private CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);
    private final Queue<CompletableFuture<?>> outstanding = new ConcurrentLinkedQueue<>();
    private volatile @Nullable String closedReason;
    private volatile boolean open;

    AppendGate(String group, Log log, Scheduler scheduler) {
        this.group = group;
        this.log = log;
        this.scheduler = scheduler;
    }

    /**
     * The group has started: requests may come in. One that comes earlier, a vote above all, changes the role of a server that is about
     * to take its first one: Ratis then refuses to start it and keeps the lock on its directory.
     */
    void open() {
        open = true;
    }

    /** Nothing comes in and no SUCCESS goes out any more; who waits is told, for a log that is closed answers nobody. */
    void close(String reason) {
        closedReason = reason;
        for (CompletableFuture<?> waiting : outstanding) {
            waiting.completeExceptionally(new ServerNotReadyException("group " + group + " is closed: " + reason));
        }
    }

    void checkOpen() throws ServerNotReadyException {
        String reason = closedReason;
        if (reason != null) {
            throw new ServerNotReadyException("group " + group + " is closed: " + reason);
        }
        if (!open) {
            throw new ServerNotReadyException("group " + group + " is starting");
        }
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request, Target target)
            throws IOException {
        checkOpen();
        if (request.getEntriesCount() == 0) {
            return target.append(request);
        }
        CompletableFuture<AppendEntriesReplyProto> reply;
        CompletableFuture<Void> before;
        synchronized (this) {
            checkOpen();
            if (request.getLeaderTerm() < log.currentTerm()) {
                reply = target.append(request); // Ratis words the refusal; the entries are not touched
                return reply.thenApply(this::refusalOnly);
            }
            before = previous;
            reply = target.append(request);
            previous = CompletableFuture.allOf(before, reply.handle((done, failure) -> null));
        }
        return untilClosed(
                before.thenCombine(reply, (nothing, done) -> done).thenCompose(done -> release(request, done)));
    }

    /** As {@link #append}. Returns null if the request has to take that way. */
    @Nullable
    CompletableFuture<AppendEntriesReplyProto> tryAppend(AppendEntriesRequestProto request, Direct direct)
            throws IOException {
        CompletableFuture<AppendEntriesReplyProto> reply;
        synchronized (this) {
            checkOpen();
            reply = direct.tryAppend(request);
            if (reply != null && !previous.isDone()) {
                reply = previous.thenCombine(reply, (nothing, done) -> done);
            }
        }
        long term = request.getLeaderTerm();
        return reply == null ? null : untilClosed(reply, () -> checkTerm(term));
    }

    private void checkTerm(long term) throws IOException {
        checkOpen();
        if (log.currentTerm() != term) {
            throw new ServerNotReadyException("group " + group + ": the term has ended");
        }
    }

    /**
     * Makes a change in its place among the requests: no append runs meanwhile, and none that comes later is acknowledged before it.
     *
     * @return completes as the change does, and after all requests and changes before it have been dealt with
     */
    synchronized CompletableFuture<?> between(Change change) throws IOException {
        checkOpen();
        CompletableFuture<?> changed = change.begin();
        CompletableFuture<?> inTurn = previous.thenCombine(changed, (nothing, done) -> done);
        previous = CompletableFuture.allOf(previous, changed.handle((done, failure) -> null));
        return inTurn;
    }

    private <T> CompletableFuture<T> untilClosed(CompletableFuture<T> reply) {
        return untilClosed(reply, () -> {});
    }

    /** @param check throws to turn a success into a failure */
    @SuppressWarnings("CollectionUndefinedEquality") // the very future is meant
    private <T> CompletableFuture<T> untilClosed(CompletableFuture<T> reply, CheckedRunnable<IOException> check) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        outstanding.add(answer);
        CompletableFuture<?> unused = reply.whenComplete((done, failure) -> {
            outstanding.remove(answer);
            if (failure != null) {
                answer.completeExceptionally(failure);
                return;
            }
            try {
                check.run();
                answer.complete(done);
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        String reason = closedReason;
        if (reason != null) {
            close(reason); // closed since the request was let in
        }
        return answer;
    }

    /**
     * Completes when everything let in before has been dealt with, and the log is then flushed up to the index: what the log says of itself
     * is true from there on, also for a replica that leads by now and counts itself by it. Exceptionally when the term ends, when the gate
     * closes, or when it takes too long.
     */
    CompletableFuture<Void> settled(long index, long term) {
        CompletableFuture<Void> before;
        synchronized (this) {
            before = previous;
        }
        CompletableFuture<Void> settled = untilClosed(before.thenCompose(nothing -> flushed(index, term)));
        Scheduler.Cancellable timeout = scheduler.after(
                FLUSH_POLL.multipliedBy(FLUSH_POLLS_MAX),
                () -> settled.completeExceptionally(
                        new ServerNotReadyException("group " + group + ": log writes are not reaching the disk")));
        return settled.whenComplete((nothing, failure) -> timeout.cancel());
    }

    private AppendEntriesReplyProto refusalOnly(AppendEntriesReplyProto reply) {
        if (reply.getResult() == AppendResult.SUCCESS) {
            throw new CompletionException(new ServerNotReadyException("group " + group + ": the term has ended"));
        }
        return reply;
    }

    private CompletableFuture<AppendEntriesReplyProto> release(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendResult.SUCCESS
                ? flushed(reply.getMatchIndex(), request.getLeaderTerm()).thenApply(nothing -> reply)
                : CompletableFuture.completedFuture(reply);
    }

    /** Completes when the log is flushed up to the index; exceptionally where the term is another one by then. */
    private CompletableFuture<Void> flushed(long index, long term) {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        awaitFlush(index, term, flushed, 0);
        return flushed;
    }

    private void awaitFlush(long index, long term, CompletableFuture<Void> flushed, int polls) {
        try {
            checkTerm(term);
            if (log.flushIndex() >= index) {
                flushed.complete(null);
            } else if (polls == FLUSH_POLLS_MAX) {
                throw new ServerNotReadyException("group " + group + ": not flushed up to " + index);
            } else {
                scheduler.after(FLUSH_POLL, () -> awaitFlush(index, term, flushed, polls + 1));
            }
        } catch (IOException | RuntimeException e) {
            flushed.completeExceptionally(e);
        }
    }
}
