package io.gq.cli.jobs;

import io.gq.cli.queue.LimitOptions;
import io.gq.cli.queue.PartitionCount;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ProgressMeter;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.JobQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.core.QueueLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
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
            "The input is a JSON array of jobs, or one job per line, such as {\"id\": \"1\", \"payload\": {\"to\": \"ada\"}}. Optional fields are payload, type, key, timeout_ms, delay_ms, priority (0 to 9), max_retry and tags.",
            "Nothing is sent unless the whole input is valid. Jobs whose key and id the queue already knows are skipped, so it is safe to send a file again.",
            "The queue is created if necessary. For an existing queue, --partitions and the limits must match its settings; change limits with gq-admin alter-queue."
        })
@CommandHelp(
        examples = {"gq jobs enqueue --file jobs.json", "gq jobs enqueue --file jobs.json --queue emails --rate 100/s"})
final class EnqueueJobsCommand extends ClientCommand {

    private static final int IN_FLIGHT_MAX = 10_000;
    private static final int PARTITIONS_DEFAULT = 6;

    @Option(names = "--file", paramLabel = "FILE", description = "File or pipe to read. Default: -, standard input.")
    String file = "-";

    @Option(names = "--queue", paramLabel = "QUEUE", description = JobsCommand.QUEUE_HELP)
    String queue = JobsCommand.QUEUE_DEFAULT;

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

    EnqueueJobsCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        QueueLimits requested = limits.limits();
        try (JobFile jobs = new JobFile(file.equals("-") ? "stdin" : file);
                JobQueue target = client.jobs(queue).within(limit)) {
            load(jobs);
            jobs.check(target.validator(replace));
            if (partitions != null) {
                PartitionCount.check(client, limit, queue, partitions);
            }
            QueueDescription settings = target.ensure(
                    partitions == null ? PARTITIONS_DEFAULT : partitions,
                    requested,
                    warning -> terminal.say("warning: " + warning));
            if (!limits.over(settings.limits()).equals(settings.limits())) {
                throw new UsageException("Queue " + queue
                        + " exists with different limits, so nothing was enqueued. Change them with: gq-admin alter-queue "
                        + queue + limits.arguments());
            }
            report(send(jobs, target));
            return ExitCodes.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void load(JobFile jobs) throws IOException {
        if (file.equals("-")) {
            if (terminal.answering()) {
                common.remark(terminal, "Reading jobs from standard input; finish with Ctrl-D.");
            }
            jobs.load(terminal.in());
        } else if (Files.isDirectory(Path.of(file))) {
            throw new UsageException("--file: " + file + " (expected: a file, not a directory)");
        } else {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                jobs.load(in);
            }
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
            jobs.forEach(job -> {
                window.acquireUninterruptibly();
                progress.advanceTo(bytes.addAndGet(JobFile.size(job)));
                var unused = (replace ? target.replace(job) : target.submit(job)).whenComplete((result, reason) -> {
                    if (reason == null) {
                        counts.updateAndGet(before -> before.plus(result));
                    } else {
                        failure.compareAndSet(null, reason);
                    }
                    window.release();
                });
                return failure.get() == null;
            });
            window.acquireUninterruptibly(IN_FLIGHT_MAX);
        }
        Throwable reason = failure.get();
        if (reason != null) {
            terminal.say("Only " + counts.get().total() + " of " + jobs.count()
                    + " jobs were acknowledged. It is safe to send the whole input again.");
            throw reason instanceof RuntimeException known ? known : new IllegalStateException(reason);
        }
        return counts.get();
    }

    private void report(EnqueueCounts counts) {
        boolean reported = counts.unreported() == 0;
        JsonObject json = JsonObject.of("queue", queue)
                .with("jobs", counts.total())
                .with("new", reported ? counts.added() : null)
                .with("known", reported ? counts.known() : null);
        done(
                json,
                reported
                        ? "enqueued: " + counts.added() + " jobs in " + queue + " (" + counts.added() + " new, "
                                + counts.known() + " known)"
                        : "enqueued: " + counts.total() + " jobs in " + queue
                                + " (new or known: brokers before 0.3.0 do not report which)");
    }
}
