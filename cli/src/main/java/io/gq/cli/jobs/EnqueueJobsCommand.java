package io.gq.cli.jobs;

import io.gq.cli.queue.LimitOptions;
import io.gq.cli.queue.PartitionCount;
import io.gq.cli.queue.QueuePlans;
import io.gq.cli.support.BrokerCheck;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ProgressMeter;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.NewJob;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueLimits;
import io.gq.core.queue.JobTopics;
import io.gq.core.record.BatchHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq jobs enqueue}. */
@Command(
        name = "enqueue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Enqueue jobs from a file or standard input.",
            "The input is a JSON array of jobs, or one job per line, such as {\"id\": \"1\", \"payload\": {\"to\": \"ada\"}}. The fields are those of the REST API, and all are optional: id, type, key, payload or payload_base64, priority (0 to 9), delay_ms or run_at_ms, timeout_ms, max_attempts or max_retry (one less), backoff_ms, ttl_ms, debounce_ms, debounce_max_ms, tags, headers, batch and replace.",
            "Nothing is sent unless the whole input is valid. Jobs whose key and id the queue already knows are skipped, so it is safe to send a file again if every job has an id. A job without one gets a random id; -o json prints the first 1,000 of them.",
            "The queue is created if necessary. For an existing queue, --partitions and the limits must match its settings; change limits with gq-admin alter-queue."
        })
@CommandHelp(
        examples = {
            "gq jobs enqueue --file jobs.json",
            "gq jobs enqueue --file jobs.json --queue emails --rate 100/s",
            "gq jobs enqueue --file rows.json --batch import-7"
        })
final class EnqueueJobsCommand extends ClientCommand {

    private static final int IN_FLIGHT_MAX = 10_000;
    private static final int PARTITIONS_DEFAULT = 6;
    private static final int IDS_SHOWN = 3;

    @Option(names = "--file", paramLabel = "FILE", description = "File or pipe to read. Default: -, standard input.")
    String file = JobFile.STDIN;

    @Option(names = "--queue", paramLabel = "QUEUE", description = JobsCommand.QUEUE_HELP)
    String queue = JobsCommand.QUEUE_DEFAULT;

    @Option(
            names = "--batch",
            paramLabel = "BATCH",
            description = "Add the new jobs to this batch. Seal it with gq jobs batch seal.")
    @Nullable
    String batch;

    @Option(names = "--replace", description = "Replace cancelled jobs that have the same key and id.")
    boolean replace;

    @Option(
            names = "--partitions",
            paramLabel = "P",
            description = "Partition count of a new queue, which cannot be changed later. Default: 6.")
    @Nullable
    Integer partitions;

    @Mixin
    LimitOptions limits = new LimitOptions();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    private final AtomicLong typeConflicts = new AtomicLong();

    EnqueueJobsCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        QueueLimits requested = limits.limits();
        if (batch != null) {
            var unused = BatchHeaders.checkName(batch);
        }
        try (JobFile jobs = new JobFile(file);
                JobQueue target = client.jobs(queue).within(limit)) {
            jobs.load(terminal, remark -> common.remark(terminal, remark));
            Consumer<NewJob> validator = target.validator(replace || jobs.replaces());
            jobs.check(input -> validator.accept(inBatch(input.job())));
            // The SDK would reject the first job of a batch, or the first debounced one, only after sending the jobs
            // before it.
            if (batch == null && jobs.namesBatch() && !ClusterFeatures.has(client, limit, Feature.JOB_BATCHES)) {
                throw new GqException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "A batch of jobs requires feature level 4, so nothing was enqueued.");
            }
            if (jobs.debounces() && !ClusterFeatures.has(client, limit, Feature.WORKFLOWS)) {
                throw new GqException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "A debounced job requires feature level 5, so nothing was enqueued.");
            }
            if (partitions != null) {
                PartitionCount.check(client, limit, queue, partitions);
            }
            if (dryRun.requested()) {
                Change change = plan(client, limit, jobs.count());
                List<InputJob> sample = sample(jobs);
                validate(dry -> rehearse(dry, limit, sample));
                return planned(change);
            }
            boolean created = client.queues().within(limit).find(queue).isEmpty();
            QueueDescription settings = target.ensure(
                    partitions == null ? PARTITIONS_DEFAULT : partitions,
                    requested,
                    warning -> terminal.say("warning: " + warning));
            if (created) {
                common.remark(
                        terminal,
                        "created: job queue " + queue + " with " + settings.partitions()
                                + (settings.partitions() == 1 ? " partition" : " partitions"));
            }
            requireSameLimits(settings);
            warnOfGeneratedIds(jobs);
            EnqueueCounts counts = send(jobs, target);
            if (typeConflicts.get() > IDS_SHOWN) {
                terminal.say("warning: In total, " + JobText.jobs(typeConflicts.get())
                        + " had the id of a known job of another type.");
            }
            done(
                    json(counts)
                            .with("queue_created", created)
                            .with("partitions", settings.partitions())
                            .with("generated_ids", jobs.generatedIds())
                            .with("type_conflicts", typeConflicts.get()),
                    text(counts));
            return ExitCodes.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Change plan(GqClient client, Duration limit, long count) {
        Change change = new Change(
                "enqueue " + JobText.jobs(count) + " in queue " + queue + ", except those that it already knows");
        Optional<QueueDescription> existing = client.queues().within(limit).find(queue);
        if (existing.isEmpty()) {
            NewQueue wanted =
                    NewQueue.builder(queue).jobs(true).limits(limits.limits()).build();
            var unused =
                    QueuePlans.creation(client, limit, wanted, partitions == null ? PARTITIONS_DEFAULT : partitions);
            return change.with("new job queue " + queue);
        }
        if (!JobTopics.deduplicates(
                client.admin().within(limit).topic(existing.get().topic()).config())) {
            throw new GqException(
                    ErrorCode.TOPIC_EXISTS,
                    "Queue " + queue + " is not a job queue. Convert it with: gq-admin alter-queue " + queue
                            + " --jobs");
        }
        JobTopics.checkName(queue, existing.get().topic(), message -> new GqException(ErrorCode.QUEUE_EXISTS, message));
        requireSameLimits(existing.get());
        return change;
    }

    private static List<InputJob> sample(JobFile jobs) throws IOException {
        List<InputJob> sample = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        jobs.forEach(input -> {
            sample.add(input);
            return sample.size() < BrokerCheck.SAMPLE_RECORDS
                    && bytes.addAndGet(JobFile.size(input.job())) < BrokerCheck.SAMPLE_BYTES;
        });
        return sample;
    }

    /** If the queue is missing, the dry run ends with its creation. */
    private void rehearse(GqClient dry, Duration limit, List<InputJob> sample) {
        try (JobQueue target = dry.jobs(queue).within(limit)) {
            var unused =
                    target.ensure(partitions == null ? PARTITIONS_DEFAULT : partitions, limits.limits(), warning -> {});
            BrokerCheck.await(
                    sample.stream().map(input -> submit(target, input)).toList());
        }
    }

    private CompletableFuture<EnqueueResult> submit(JobQueue target, InputJob input) {
        NewJob job = inBatch(input.job());
        return (replace || input.replace() ? target.replace(job) : target.submit(job))
                .exceptionallyCompose(this::warnOfTypeConflict);
    }

    /** Counts the job as known, so that the rest of the input is still sent. */
    private CompletableFuture<EnqueueResult> warnOfTypeConflict(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof JobTypeConflictException conflict)) {
            return CompletableFuture.failedFuture(failure);
        }
        if (typeConflicts.incrementAndGet() <= IDS_SHOWN) {
            terminal.say("warning: " + JobText.oneLine(String.valueOf(conflict.getMessage())));
        }
        return CompletableFuture.completedFuture(EnqueueResult.KNOWN);
    }

    private void requireSameLimits(QueueDescription settings) {
        if (!limits.over(settings.limits()).equals(settings.limits())) {
            throw new UsageException("Queue " + queue
                    + " exists with different limits, so nothing was enqueued. Change them with: gq-admin alter-queue "
                    + queue + limits.arguments());
        }
    }

    private NewJob inBatch(NewJob job) {
        if (batch == null || batch.equals(job.batch())) {
            return job;
        }
        if (!job.batch().isEmpty()) {
            throw new IllegalArgumentException(
                    "batch: '" + job.batch() + "' (expected: none or '" + batch + "', because of --batch)");
        }
        return job.batch(batch);
    }

    private void warnOfGeneratedIds(JobFile jobs) {
        long count = jobs.withoutId();
        if (count > 0) {
            String ids = jobs.generatedIds().stream().limit(IDS_SHOWN).collect(Collectors.joining(", "));
            terminal.say("warning: This input is not safe to send again, because " + JobText.jobs(count)
                    + (count == 1 ? " has" : " have") + " no id. Generated: " + ids
                    + (count > IDS_SHOWN ? ", ..." : ""));
        }
    }

    private EnqueueCounts send(JobFile jobs, JobQueue target) throws IOException {
        Semaphore window = new Semaphore(IN_FLIGHT_MAX);
        AtomicReference<EnqueueCounts> counts = new AtomicReference<>(EnqueueCounts.NONE);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        AtomicLong bytes = new AtomicLong();
        try (ProgressMeter progress = jobs.count() > IN_FLIGHT_MAX
                ? ProgressMeter.start(terminal, "enqueue", jobs.bytes())
                : ProgressMeter.none()) {
            jobs.forEach(input -> {
                NewJob job = inBatch(input.job());
                window.acquireUninterruptibly();
                progress.advanceTo(bytes.addAndGet(JobFile.size(job)));
                var unused = submit(target, input).whenComplete((result, reason) -> {
                    if (reason == null) {
                        counts.updateAndGet(before -> before.plus(result));
                    } else {
                        failure.compareAndSet(null, reason instanceof CompletionException ? reason.getCause() : reason);
                    }
                    window.release();
                });
                return failure.get() == null;
            });
            window.acquireUninterruptibly(IN_FLIGHT_MAX);
        }
        Throwable reason = failure.get();
        if (reason != null) {
            terminal.say("Only " + counts.get().total() + " of " + JobText.jobs(jobs.count()) + " were acknowledged. "
                    + (jobs.withoutId() == 0
                            ? "It is safe to send the whole input again."
                            : "Sending the input again would repeat the jobs that have no id."));
            throw reason instanceof RuntimeException known ? known : new IllegalStateException(reason);
        }
        return counts.get();
    }

    private JsonObject json(EnqueueCounts counts) {
        boolean reported = counts.unreported() == 0;
        return JsonObject.of("queue", queue)
                .with("jobs", counts.total())
                .with("new", reported ? counts.added() : null)
                .with("known", reported ? counts.known() : null);
    }

    private String text(EnqueueCounts counts) {
        return counts.unreported() == 0
                ? "enqueued: " + JobText.jobs(counts.added()) + " in " + queue + " (" + counts.added() + " new, "
                        + counts.known() + " known)"
                : "enqueued: " + JobText.jobs(counts.total()) + " in " + queue
                        + " (new or known: brokers before 0.3.0 do not report which)";
    }
}
