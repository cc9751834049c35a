package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.Leased;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppendCompanion.Attachment;
import io.gq.partition.leader.append.AppendCompanion.Tail;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.tier.NotLocalException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes a queue's entries one at a time. All tasks that arrive meanwhile share the next entry, because an entry costs about the same
 * whatever its size. While the queue is caught up, that can be an entry of the appender. Thread-safe.
 */
final class EntryPipeline {

    private static final Logger LOG = LoggerFactory.getLogger(EntryPipeline.class);
    private static final QueueResult NO_ENTRY = new QueueResult(0, List.of());
    private static final int TASKS_MAX = 5_000;
    private static final int STEPS_PER_TASK = 1_000;

    private static final long DEFERRED_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Which entry a task needs. */
    enum Need {
        /** It may read old parts of the log, which must not delay producers. */
        OWN_ENTRY,
        NEXT_ENTRY,
        /** No one waits for it, so it causes an entry only if none has taken it along for a while. */
        ANY_ENTRY
    }

    private final LeaderContext leader;
    private final QueueLeader.Outside outside;
    private final Function<@Nullable Tail, EntryDraft> drafts;
    private final BiConsumer<EntryDraft, QueueResult> onApplied;
    private final Runnable onResponded;
    private final WaitingWorkers workers;
    private final Deque<Submitted<?>> waiting = new ArrayDeque<>(); // guarded by this
    private int needOwnEntry; // guarded by this
    private int needNextEntry; // guarded by this
    private long waitingSinceNs; // guarded by this
    private boolean flushing; // guarded by this
    private boolean busy; // guarded by this

    /**
     * Whether a drafter has been called and has not started. An append may still take the tasks. Otherwise a producer that sends each batch when
     * the previous one is stored would always find the pipeline busy with the leases of that one.
     */
    private boolean starting; // guarded by this

    /** Whether an append is in flight behind which tasks wait, because an entry of their own would keep the queue out of the next append. */
    private boolean appending; // guarded by this

    private boolean closed; // guarded by this
    private volatile boolean inDoubt;

    private record Submitted<T>(QueueTask<T> task, Need need, CompletableFuture<T> response) {}

    /** For each applied entry, {@code onApplied} runs before its tasks' responses complete, and {@code onResponded} after. */
    EntryPipeline(
            LeaderContext leader,
            QueueLeader.Outside outside,
            WaitingWorkers workers,
            Function<@Nullable Tail, EntryDraft> drafts,
            BiConsumer<EntryDraft, QueueResult> onApplied,
            Runnable onResponded) {
        this.leader = leader;
        this.outside = outside;
        this.workers = workers;
        this.drafts = drafts;
        this.onApplied = onApplied;
        this.onResponded = onResponded;
    }

    <T> CompletableFuture<T> submit(QueueTask<T> task) {
        return submit(task, Need.OWN_ENTRY);
    }

    <T> CompletableFuture<T> submit(QueueTask<T> task, Need need) {
        return submit(task, need, false);
    }

    /** For a task that reads nothing. Unless others need an entry too, the caller's thread proposes it, which may be in a round. */
    <T> CompletableFuture<T> submitDirectly(QueueTask<T> task) {
        return submit(task, Need.NEXT_ENTRY, true);
    }

    private <T> CompletableFuture<T> submit(QueueTask<T> task, Need need, boolean readsNothing) {
        CompletableFuture<T> response = new CompletableFuture<>();
        boolean direct;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(notLeader());
            }
            if (waiting.isEmpty()) {
                waitingSinceNs = outside.nanoTime().getAsLong();
            }
            direct = readsNothing && needOwnEntry + needNextEntry == 0;
            waiting.add(new Submitted<>(task, need, response));
            count(need, 1);
        }
        resume(direct ? Runnable::run : outside.reads());
        return response;
    }

    private void count(Need need, int change) {
        needOwnEntry += need == Need.OWN_ENTRY ? change : 0;
        needNextEntry += need == Need.NEXT_ENTRY ? change : 0;
    }

    /** Starts an entry if the waiting tasks need one. */
    void resume() {
        resume(outside.reads());
    }

    private void resume(Executor drafter) {
        synchronized (this) {
            if (busy || starting || !needsEntry()) {
                return;
            }
            starting = true;
        }
        drafter.execute(this::start);
    }

    private void start() {
        synchronized (this) {
            starting = false;
            if (busy || !hasWork()) {
                return;
            }
        }
        run();
    }

    /** Starts an entry for the tasks that could wait for any: now, or only if they have waited long enough. */
    void flush(boolean now) {
        synchronized (this) {
            flushing |= !waiting.isEmpty() && (now || outside.nanoTime().getAsLong() - waitingSinceNs >= DEFERRED_NS);
        }
        resume();
    }

    /** Drafts the waiting tasks, and leases for as many waiting workers as there are records, into an entry of the appender. */
    @Nullable
    Attachment attach(Tail tail) {
        List<Credit> credits = workers.inTurn();
        int tasks;
        synchronized (this) {
            if (closed || needOwnEntry > 0 || outside.pauseGate().isPaused()) {
                return null;
            }
            appending = true;
            tasks = Math.min(TASKS_MAX, waiting.size());
            if (busy || (tasks == 0 && credits.isEmpty())) {
                return behindAppend();
            }
            busy = true;
        }
        EntryDraft draft = drafts.apply(tail);
        List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> responders = draftWaiting(draft, tasks);
        draftLeases(draft, credits, responders);
        draft.finish();
        if (responders.isEmpty()) {
            draft.charge.close();
            synchronized (this) {
                busy = false;
            }
            resume();
            return behindAppend();
        }
        return new Attachment(draft.command(), draft.bytes() - tail.commandBytes(), (result, failure) -> {
            try {
                inDoubt = result == null;
                if (result != null) {
                    onApplied.accept(draft, result);
                }
                Throwable cause = result != null || failure != null
                        ? failure
                        : new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "The entry returned no result for the queue.");
                responders.forEach(responder -> responder.accept(result, cause));
            } finally {
                synchronized (this) {
                    busy = false;
                    appending = false;
                }
                draft.charge.close();
            }
        });
    }

    private void draftLeases(
            EntryDraft draft,
            List<Credit> credits,
            List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> responders) {
        for (Credit worker : credits) {
            if (!mayLease(draft)) {
                break;
            }
            CreditTask task = new CreditTask(worker);
            CompletableFuture<List<Leased>> response = new CompletableFuture<>();
            var unused = response.whenComplete(task::completed);
            draft(new Submitted<>(task, Need.NEXT_ENTRY, response), draft, responders);
        }
    }

    private static boolean mayLease(EntryDraft draft) {
        try {
            return draft.hasCapacity() && draft.hasRecords();
        } catch (RuntimeException e) {
            return false; // the queue was dropped or changed under the draft, which must not fail the append
        }
    }

    private Attachment behindAppend() {
        return new Attachment(null, 0, (result, failure) -> {
            synchronized (this) {
                appending = false;
            }
        });
    }

    /** Submits steps that need no decision, over as many entries as they need, and returns how many of them fitted. */
    CompletableFuture<Integer> submit(List<? extends QueueStep> steps) {
        CompletableFuture<Integer> fitted = CompletableFuture.completedFuture(0);
        for (int from = 0; from < steps.size(); from += STEPS_PER_TASK) {
            List<? extends QueueStep> part = steps.subList(from, Math.min(steps.size(), from + STEPS_PER_TASK));
            QueueTask<Integer> task = draft -> {
                int[] indexes = part.stream().mapToInt(draft::add).toArray();
                return result -> (int) Arrays.stream(indexes)
                        .filter(index -> result.rejected().get(index).isEmpty())
                        .count();
            };
            fitted = fitted.thenCombine(submit(task), Integer::sum);
        }
        return fitted;
    }

    private void run() {
        do {
            CompletableFuture<?> entry;
            try {
                entry = nextEntry();
            } catch (RuntimeException e) {
                failWaiting(e);
                continue;
            }
            if (!entry.isDone()) {
                var unused = entry.whenComplete((done, failure) -> {
                    if (hasWork()) {
                        outside.reads().execute(this::run);
                    }
                });
                return;
            }
        } while (hasWork());
    }

    private synchronized boolean hasWork() {
        busy = needsEntry();
        return busy;
    }

    private synchronized boolean needsEntry() {
        return needOwnEntry > 0 || (!appending && (needNextEntry > 0 || flushing));
    }

    private synchronized @Nullable Submitted<?> poll() {
        Submitted<?> next = waiting.poll();
        if (next != null) {
            count(next.need(), -1);
        }
        flushing &= !waiting.isEmpty();
        return next;
    }

    private CompletableFuture<?> nextEntry() {
        int tasks; // a later task must see the log and the policy as of its own arrival
        synchronized (this) {
            tasks = Math.min(TASKS_MAX, waiting.size());
        }
        // Checked after counting, so that no acknowledgement that arrived during a backup's pause enters its restore
        // point.
        if (outside.pauseGate().isPaused()) {
            return resumed();
        }
        EntryDraft draft = drafts.apply(null);
        QueueContext queue = draft.queue;
        boolean reconfigures = queue.level3()
                && queue.read(view -> !queue.machine().upgraded()
                                || !view.head().layout().equals(draft.layout))
                        .orElse(false);
        if (reconfigures) {
            // In an entry of its own: the upgrade rebuilds the tables that other tasks would decide by.
            draft.add(new QueueStep.Configure(draft.layout));
            draft.finish();
            return propose(draft).whenComplete((result, failure) -> {
                if (failure != null) {
                    failWaiting(failure);
                }
            });
        }
        List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> responders = draftWaiting(draft, tasks);
        if (draft.resumes && !queue.policy().limits().any()) {
            draftLeases(draft, workers.inTurn(), responders);
        }
        draft.finish();
        if (responders.isEmpty()) {
            draft.charge.close(); // a task can fail after it has charged
            return CompletableFuture.completedFuture(null);
        }
        return propose(draft)
                .whenComplete((result, failure) -> responders.forEach(responder -> responder.accept(result, failure)))
                .whenComplete((result, failure) -> draft.charge.close())
                .thenRun(onResponded);
    }

    private List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> draftWaiting(EntryDraft draft, int tasks) {
        List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> responders = new ArrayList<>();
        for (int i = 0; i < tasks && draft.hasCapacity(); i++) {
            Submitted<?> next = poll();
            if (next == null) {
                break;
            }
            draft(next, draft, responders);
        }
        return responders;
    }

    private <T> void draft(
            Submitted<T> submitted,
            EntryDraft draft,
            List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> responders) {
        CompletableFuture<T> response = submitted.response();
        int before = draft.steps().size();
        try {
            Function<QueueResult, T> respond = draft.draft(submitted.task());
            if (draft.steps().size() == before) {
                response.complete(respond.apply(NO_ENTRY));
                return;
            }
            responders.add((result, failure) -> {
                if (result == null) {
                    response.completeExceptionally(failure);
                } else {
                    response.complete(respond.apply(result));
                }
            });
        } catch (NotLocalException e) {
            e.whenLoaded(() -> resubmit(submitted));
        } catch (BrokerException e) {
            response.completeExceptionally(e);
        } catch (RuntimeException e) {
            // An entry whose outcome was unknown can change the rows under a draft.
            LOG.warn(
                    "queue task could not be drafted group={} queue={}",
                    draft.queue.machine().group(),
                    draft.queue.id(),
                    e);
            response.completeExceptionally(
                    new BrokerException(ErrorCode.NOT_READY, "The queue could not process the request; retry it.", e));
        }
    }

    private <T> void resubmit(Submitted<T> submitted) {
        var unused = submit(submitted.task()).whenComplete((result, failure) -> {
            if (failure == null) {
                submitted.response().complete(result);
            } else {
                submitted.response().completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<QueueResult> propose(EntryDraft draft) {
        return CompletableFuture.completedFuture(draft.command())
                .thenCompose(command -> leader.propose(
                        timestampMs -> new PartitionCommand.Queue(timestampMs, command, draft.queue.level3())))
                .thenApply(reply -> {
                    QueueResult result = QueueResult.decode(reply);
                    onApplied.accept(draft, result);
                    return result;
                })
                .whenComplete((result, failure) -> inDoubt = failure != null);
    }

    CompletableFuture<Void> resumed() {
        return outside.pauseGate().run(() -> CompletableFuture.completedFuture(null));
    }

    /** Whether the pipeline is idle after a failed proposal, which may yet be applied. */
    synchronized boolean isInDoubt() {
        return inDoubt && !busy;
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty() && !busy;
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        failWaiting(notLeader());
    }

    private void failWaiting(Throwable cause) {
        List<Submitted<?>> failed;
        synchronized (this) {
            failed = List.copyOf(waiting);
            waiting.clear();
            needOwnEntry = 0;
            needNextEntry = 0;
            flushing = false;
        }
        failed.forEach(submitted -> submitted.response().completeExceptionally(cause));
    }

    private static BrokerException notLeader() {
        return new BrokerException(ErrorCode.NOT_LEADER, "This broker no longer leads the queue's partition.");
    }
}
