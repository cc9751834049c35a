package io.gq.partition.queue.leader;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.CommandCodec;
import io.gq.partition.PartitionCommand;
import io.gq.partition.queue.QueueCommand;
import io.gq.partition.queue.QueueResult;
import io.gq.partition.queue.QueueStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes a queue's entries one at a time. All tasks that arrive meanwhile share the next entry, because an entry costs about the same
 * whatever its size. Thread-safe.
 */
final class EntryPipeline {

    private static final Logger LOG = LoggerFactory.getLogger(EntryPipeline.class);
    private static final QueueResult NO_ENTRY = new QueueResult(0, List.of());
    private static final int TASKS_MAX = 5_000;
    private static final int STEPS_PER_TASK = 1_000;

    private final ReplicatedGroup group;
    private final QueueLeader.Outside outside;
    private final Supplier<EntryDraft> drafts;
    private final BiConsumer<EntryDraft, QueueResult> onApplied;
    private final Runnable onResponded;
    private final Deque<Submitted<?>> waiting = new ArrayDeque<>(); // guarded by this
    private boolean busy; // guarded by this
    private boolean closed; // guarded by this
    private volatile boolean inDoubt;

    private record Submitted<T>(QueueTask<T> task, CompletableFuture<T> response) {}

    /** For each applied entry, {@code onApplied} runs before its tasks' responses complete, and {@code onResponded} after. */
    EntryPipeline(
            ReplicatedGroup group,
            QueueLeader.Outside outside,
            Supplier<EntryDraft> drafts,
            BiConsumer<EntryDraft, QueueResult> onApplied,
            Runnable onResponded) {
        this.group = group;
        this.outside = outside;
        this.drafts = drafts;
        this.onApplied = onApplied;
        this.onResponded = onResponded;
    }

    <T> CompletableFuture<T> submit(QueueTask<T> task) {
        CompletableFuture<T> response = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(notLeader());
            }
            waiting.add(new Submitted<>(task, response));
            if (busy) {
                return response;
            }
            busy = true;
        }
        outside.reads().execute(this::run);
        return response;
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
        while (hasWork()) {
            CompletableFuture<?> entry;
            try {
                entry = nextEntry();
            } catch (RuntimeException e) {
                failWaiting(e);
                continue;
            }
            if (!entry.isDone()) {
                var unused =
                        entry.whenComplete((done, failure) -> outside.reads().execute(this::run));
                return;
            }
        }
    }

    private synchronized boolean hasWork() {
        busy = !waiting.isEmpty();
        return busy;
    }

    private synchronized @Nullable Submitted<?> poll() {
        return waiting.poll();
    }

    private CompletableFuture<?> nextEntry() {
        int tasks; // a later task must see the log and the policy as of its own arrival
        synchronized (this) {
            tasks = Math.min(TASKS_MAX, waiting.size());
        }
        EntryDraft draft = drafts.get();
        QueueContext queue = draft.queue;
        boolean reconfigures = queue.level3()
                && queue.read(view -> !queue.machine().upgraded()
                                || !view.head().layout().equals(draft.layout))
                        .orElse(false);
        if (reconfigures) {
            // In an entry of its own: the upgrade rebuilds the tables that other tasks would decide by.
            draft.add(new QueueStep.Configure(draft.layout));
            draft.onDrafted.run();
            return propose(draft).whenComplete((result, failure) -> {
                if (failure != null) {
                    failWaiting(failure);
                }
            });
        }
        List<BiConsumer<@Nullable QueueResult, @Nullable Throwable>> responders = new ArrayList<>();
        for (int i = 0; i < tasks && draft.hasCapacity(); i++) {
            Submitted<?> next = poll();
            if (next == null) {
                break;
            }
            draft(next, draft, responders);
        }
        draft.onDrafted.run();
        return responders.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : propose(draft)
                        .whenComplete(
                                (result, failure) -> responders.forEach(responder -> responder.accept(result, failure)))
                        .thenRun(onResponded);
    }

    private static <T> void draft(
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

    private CompletableFuture<QueueResult> propose(EntryDraft draft) {
        QueueContext queue = draft.queue;
        long timestampMs =
                Math.max(queue.machine().lastTimestampMs(), outside.clock().millis());
        var command = new PartitionCommand.Queue(
                timestampMs, new QueueCommand(queue.id(), draft.nowMs, draft.steps()), queue.level3());
        return CompletableFuture.completedFuture(command)
                .thenCompose(ready -> group.propose(CommandCodec.encode(ready), null))
                .thenApply(outcome -> {
                    if (outcome.error() != null) {
                        throw new BrokerException(outcome.error(), outcome.message());
                    }
                    QueueResult result = QueueResult.decode(outcome.reply());
                    onApplied.accept(draft, result);
                    return result;
                })
                .whenComplete((result, failure) -> inDoubt = failure != null);
    }

    /** Whether the pipeline is idle after a failed proposal, which may yet be applied. */
    synchronized boolean isInDoubt() {
        return inDoubt && !busy;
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
        }
        failed.forEach(submitted -> submitted.response().completeExceptionally(cause));
    }

    private static BrokerException notLeader() {
        return new BrokerException(ErrorCode.NOT_LEADER, "This broker no longer leads the queue's partition.");
    }
}
