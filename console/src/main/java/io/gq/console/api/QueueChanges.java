package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.Job;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts or changes the matching jobs or dead letters of a partition, one step at a time on its leader. */
final class QueueChanges {

    enum Action {
        REDRIVE,
        DISCARD,
        CANCEL,
        RUN_NOW,
        PURGE;

        String label() {
            return Texts.label(this).replace('_', '-');
        }

        boolean onLetters() {
            return this == REDRIVE || this == DISCARD;
        }

        boolean appliesTo(JobView job) {
            return switch (this) {
                case REDRIVE, DISCARD -> job.in(Job.State.DEAD) || job.in(Job.State.ENDED);
                case CANCEL, PURGE -> job.active();
                case RUN_NOW -> job.mayRunNow();
            };
        }
    }

    /** @param endOffsets the exclusive bound in each partition of the queue's topic or dead-letter topic; null for none */
    record Selection(
            String queueId,
            Action action,
            QueueFilter filter,
            @Nullable List<Long> endOffsets) {

        boolean covers(int partition, long offset) {
            return endOffsets == null || (partition < endOffsets.size() && offset < endOffsets.get(partition));
        }
    }

    /** Controls a run and receives its results. */
    interface Observer {
        /** The maximum number of items in the next step, or 0 to stop. */
        int allowance();

        /** The next step starts when the result completes. */
        CompletableFuture<Void> stepped(long count, @Nullable Problem error);
    }

    private record Step(String queue, Selection selection, int partition, String cursor, int limit, boolean apply) {

        QueueScan scan() {
            return new QueueScan(queue, partition, selection.filter(), cursor, limit, false);
        }
    }

    /** A {@link Step} without the field that would make a broker apply it. */
    private record Count(String queue, Selection selection, int partition, String cursor, int limit) {}

    private record Result(
            long count, @Nullable String next, @Nullable Problem error) {}

    private final Cluster cluster;
    private final LocalJobs jobs;
    private final LocalLetters letters;
    private final Call<Step, Result> call;
    private final Call<Count, Result> counting;
    private final Call<Step, Long> cancelCompletions;

    QueueChanges(Cluster cluster) {
        this.cluster = cluster;
        jobs = new LocalJobs(cluster);
        letters = new LocalLetters(cluster);
        call = cluster.defineWrite("queues.change", Step.class, new TypeReference<>() {}, this::localStep);
        counting = new Call<>(
                call.name(),
                true,
                Count.class,
                call.result(),
                (principal, step) -> localStep(
                        principal,
                        new Step(
                                step.queue(), step.selection(), step.partition(), step.cursor(), step.limit(), false)));
        cancelCompletions = cluster.defineWrite(
                "queues.cancel-completions",
                Step.class,
                new TypeReference<>() {},
                (principal, step) -> cluster.local()
                        .queues()
                        .cancelCompletions(principal, selected(principal, step).name(), step.partition()));
    }

    /** Starts a purge by cancelling the completion jobs of all partitions, and returns their number. Does nothing for other changes. */
    CompletableFuture<Long> prepare(Principal principal, QueueService.Queue queue, Selection selection) {
        if (selection.action() != Action.PURGE
                || !queue.policy().jobs()
                || cluster.local().queues().featureLevel() < Feature.JOB_BATCHES.level()) {
            return completedFuture(0L);
        }
        return Async.mapRange(
                        queue.partitions(),
                        partition -> cluster.atLeader(
                                principal,
                                queue.topic(),
                                partition,
                                cancelCompletions,
                                new Step(queue.name(), selection, partition, "", 0, true)))
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum());
    }

    CompletableFuture<Void> run(
            Principal principal,
            QueueService.Queue queue,
            Selection selection,
            int partition,
            boolean apply,
            Observer observer) {
        selection.filter().checkSupported(cluster);
        AtomicReference<String> cursor = new AtomicReference<>("");
        return Async.repeat(() -> {
            int limit = observer.allowance();
            if (limit <= 0) {
                return completedFuture(false);
            }
            CompletableFuture<Result> stepped = apply
                    ? cluster.atLeader(
                            principal,
                            queue.topic(),
                            partition,
                            call,
                            new Step(queue.name(), selection, partition, cursor.get(), limit, true))
                    : cluster.atLeader(
                            principal,
                            queue.topic(),
                            partition,
                            counting,
                            new Count(queue.name(), selection, partition, cursor.get(), limit));
            return stepped.thenCompose(result -> {
                cursor.set(result.next());
                return observer.stepped(result.count(), result.error()).thenApply(done -> result.next() != null);
            });
        });
    }

    /** Runs at full speed while the client waits, and returns the count. */
    CompletableFuture<Long> total(
            Request request, QueueService.Queue queue, Selection selection, int partition, boolean apply) {
        AtomicLong total = new AtomicLong();
        return run(request.principal(), queue, selection, partition, apply, new Observer() {
                    @Override
                    public int allowance() {
                        if (!apply && request.closed().isDone()) {
                            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "The connection is closing.");
                        }
                        return QueueService.PAGE_MAX;
                    }

                    @Override
                    public CompletableFuture<Void> stepped(long count, @Nullable Problem error) {
                        total.addAndGet(count);
                        return error == null ? completedFuture(null) : failedFuture(error.toException());
                    }
                })
                .thenApply(done -> total.get());
    }

    private QueueService.Queue selected(Principal principal, Step step) {
        QueueService.Queue queue = cluster.queue(principal, step.queue());
        if (!queue.id().toString().equals(step.selection().queueId())) {
            throw Failures.conflict("Queue " + queue.name() + " was recreated.");
        }
        return queue;
    }

    private CompletableFuture<Result> localStep(Principal caller, Step step) {
        QueueService.Queue queue = selected(caller, step);
        // The services resolve the name again, after the step has been read.
        Principal principal = caller.expecting(List.of(Identity.Kind.QUEUE.of(queue.name(), queue.id())));
        return switch (step.selection().action()) {
            case REDRIVE -> letterStep(principal, step, LetterScan.Action.REDRIVE);
            case DISCARD -> letterStep(principal, step, LetterScan.Action.DISCARD);
            case CANCEL, RUN_NOW -> jobStep(principal, queue, step);
            case PURGE -> purgeStep(principal, queue, step);
        };
    }

    private CompletableFuture<Result> purgeStep(Principal principal, QueueService.Queue queue, Step step) {
        QueueService queues = cluster.local().queues();
        if (step.apply()) {
            return queues.purge(principal, queue.name(), step.partition())
                    .thenApply(count -> new Result(count, null, null));
        }
        return queues.depth(principal, queue.name()).thenApply(all -> {
            QueueDepth depth = all.stream()
                    .filter(one -> one.partition() == step.partition())
                    .findFirst()
                    .orElseThrow(() -> Cluster.noLeader(queue.topic(), step.partition()));
            return new Result(
                    depth.ready() + depth.waiting() + (queue.policy().jobs() ? depth.delayed() : 0), null, null);
        });
    }

    private CompletableFuture<Result> jobStep(Principal principal, QueueService.Queue queue, Step step) {
        Selection selection = step.selection();
        if (selection.action() == Action.RUN_NOW) {
            cluster.require(Feature.STORED_TABLES, "Running a scheduled job early");
        }
        // Reads a full page whatever the limit is, because most of it may be jobs that have ended.
        return jobs.scan(
                        principal,
                        new QueueScan(
                                step.queue(),
                                step.partition(),
                                selection.filter(),
                                step.cursor(),
                                QueueService.PAGE_MAX,
                                false))
                .thenCompose(page -> {
                    List<JobView> matches = page.items().stream()
                            .filter(job -> selection.covers(job.partition(), job.offset())
                                    && selection.action().appliesTo(job))
                            .toList();
                    List<JobView> taken = matches.stream().limit(step.limit()).toList();
                    String following = matches.size() > taken.size()
                            ? Long.toString(matches.get(taken.size()).offset())
                            : page.next();
                    String next = following != null && selection.covers(step.partition(), Long.parseLong(following))
                            ? following
                            : null;
                    CompletableFuture<Long> count = step.apply()
                            ? jobs.change(principal, queue, taken, selection.action() == Action.CANCEL)
                            : completedFuture((long) taken.size());
                    return count.thenApply(changed -> new Result(changed, next, null));
                });
    }

    private CompletableFuture<Result> letterStep(Principal principal, Step step, LetterScan.Action action) {
        return letters.scan(principal, step.scan()).thenCompose(page -> {
            List<String> ids = page.items().stream()
                    .map(LocalLetters.DeadLetter::id)
                    .filter(id -> {
                        LetterScan.Position position = LocalLetters.position(id);
                        return step.selection().covers(position.partition(), position.offset());
                    })
                    .toList();
            if (!step.apply() || ids.isEmpty()) {
                return completedFuture(new Result(ids.size(), page.next(), null));
            }
            return letters.resolve(
                            principal,
                            new QueueScan(
                                    step.queue(), step.partition(), QueueFilter.letters(ids), "", ids.size(), false),
                            action)
                    .thenApply(resolved -> new Result(resolved.count(), page.next(), resolved.error()));
        });
    }
}
