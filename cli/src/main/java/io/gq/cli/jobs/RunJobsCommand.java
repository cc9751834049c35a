package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.FailureText;
import io.gq.cli.support.Interrupts;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.RunningJob;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.Feature;
import io.gq.core.TopicName;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.Settlement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq jobs run}. */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Run a worker that executes jobs.",
            "--exec runs a shell command for each job, with the payload on standard input. Exit code 0 completes the job, with the last 64 KB of the output as its result; any other code fails the attempt. A job can run more than once, so the command should be idempotent.",
            "The command's environment has GQ_JOB_ID, GQ_JOB_KEY, GQ_JOB_TYPE, GQ_JOB_QUEUE, GQ_JOB_ATTEMPT, GQ_JOB_BATCH and GQ_JOB_FORMAT (text, json, bytes, or empty for an unmarked payload). For a completion job, GQ_BATCH_NAME, GQ_BATCH_COMPLETED, GQ_BATCH_DEAD and GQ_BATCH_CANCELLED describe the batch that has ended; otherwise they are empty. The job's headers traceparent, tracestate and baggage become TRACEPARENT, TRACESTATE and BAGGAGE.",
            "The worker waits for a queue that does not exist yet. Ctrl-C lets running jobs finish. A second Ctrl-C, a timeout, a cancellation or the death of the worker kills the command and its child processes."
        })
@CommandHelp(
        examples = {
            "gq jobs run --exec ./send.sh --workers 4",
            "gq jobs run --exec ./import.sh --until-empty --no-retry-exit-code 65"
        })
final class RunJobsCommand extends ClientCommand {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LINE_SHOWN_MAX = 200;

    @Option(names = "--exec", paramLabel = "COMMAND", description = "Command to run for each job, with sh -c.")
    @Nullable
    String exec;

    @Option(
            names = "--sleep",
            description = "Instead of running a command, sleep for the payload's sleep_ms. Useful for testing.")
    boolean sleep;

    @Option(
            names = "--queue",
            paramLabel = "QUEUE",
            split = ",",
            description = "Name of the queue. Repeat it to serve several queues. Default: jobs.")
    List<String> queues = List.of(JobsCommand.QUEUE_DEFAULT);

    @Option(
            names = "--workers",
            paramLabel = "N",
            description = "Number of jobs to run at a time, per queue. Default: 8.")
    @Nullable
    Integer workers;

    @Option(
            names = "--prefetch",
            paramLabel = "N",
            description = "Maximum number of jobs to lease ahead of time, or 0 for none. Default: adaptive.")
    @Nullable
    Integer prefetch;

    @Option(
            names = {"--timeout-each", "--task-timeout"},
            paramLabel = "TIME",
            description = "Timeout of an attempt, for jobs without timeout_ms. Default: none.")
    @Nullable
    Duration timeoutEach;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "Run only jobs of this type. May be repeated. Default: all types.")
    List<String> types = List.of();

    @Option(
            names = "--tag",
            paramLabel = "TAG",
            description = "Capability of this worker, which then also runs jobs that require it. May be repeated.")
    List<String> tags = List.of();

    @Option(
            names = "--no-retry-exit-code",
            paramLabel = "CODE",
            split = ",",
            description = "Exit code that turns a job into a dead letter without further attempts. May be repeated.")
    List<Integer> noRetryCodes = List.of();

    @Option(
            names = "--result-format",
            paramLabel = "FORMAT",
            description =
                    "Format of the result that --exec prints: text or json. Default: text, unless it starts with { or [.")
    @Nullable
    ResultFormat resultFormat;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Unique name of this worker. Default: gq-cli with a random suffix.")
    String name = "";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "YAML file with worker_count, task_timeout, and max_attempts or max_retry (one less). Options take precedence over it.")
    @Nullable
    Path config;

    @Option(names = "--max", paramLabel = "N", description = "Exit after this many attempts. Default: no limit.")
    long max = Long.MAX_VALUE;

    @Option(
            names = "--until-empty",
            description =
                    "Exit when no job is pending, in flight or waiting for a retry. Does not wait for delayed jobs.")
    boolean untilEmpty;

    @Option(
            names = "--drain-timeout",
            paramLabel = "TIME",
            description =
                    "How long running jobs may take after Ctrl-C or SIGTERM before they are killed and redelivered. Default: 10m.")
    Duration drainTimeout = Duration.ofMinutes(10);

    @Option(names = "--quiet", description = "Do not print a line for each attempt.")
    boolean quiet;

    private final AtomicLong started = new AtomicLong();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    RunJobsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        checkOptions();
        JobSettings settings = config == null ? JobSettings.NONE : JobSettings.read(config, terminal::say);
        Queues admin = client.queues().within(limit);
        // Below that level, a broker would keep the start of a long result instead of its end.
        int resultBytesMax = exec != null && ClusterFeatures.has(client, limit, Feature.JOB_DETAILS)
                ? Settlement.RESULT_BYTES_MAX
                : ProgramJobs.SHORT_OUTPUT_BYTES;
        try (ProgramSupervisor supervisor =
                        new ProgramSupervisor(System.getenv().getOrDefault("PATH", "") + ":/usr/bin:/bin");
                WorkerGroup group = new WorkerGroup();
                Interrupts interrupts = Interrupts.listen(() -> group.drain(drainTimeout), () -> {})) {
            Map<String, JobWorker.Builder> waiting = new LinkedHashMap<>();
            for (String queue : queues) {
                JobHandler work = exec == null
                        ? RunJobsCommand::sleep
                        : formatted(new ProgramJobs(supervisor, exec, queue, noRetryCodes, resultBytesMax));
                waiting.put(
                        queue,
                        worker(client.jobs(queue).within(limit), settings, job -> attempt(queue, job, work, group)));
                if (untilEmpty) {
                    var unused = admin.describe(queue);
                }
            }
            startExisting(waiting, admin, settings, group);
            waiting.keySet()
                    .forEach(queue ->
                            common.remark(terminal, "Queue " + queue + " does not exist yet; waiting for it."));
            group.runUntil(() -> {
                startExisting(waiting, admin, settings, group);
                return untilEmpty && admin.drained(queues);
            });
            JsonObject json = JsonObject.of("queue", String.join(",", queues))
                    .with("completed", completed.get())
                    .with("failed", failed.get());
            done(json, "completed: " + completed + ", failed attempts: " + failed);
            return ExitCodes.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCodes.ERROR;
        }
    }

    private void checkOptions() {
        if ((exec == null) != sleep) {
            throw new UsageException("Specify either --exec or --sleep.");
        }
        if (max < 1 || (workers != null && workers < 1)) {
            throw new UsageException((max < 1 ? "--max: " + max : "--workers: " + workers) + " (expected: >= 1)");
        }
        for (int code : noRetryCodes) {
            if (sleep || code < 1 || code > 255) {
                throw new UsageException(
                        "--no-retry-exit-code: " + code + " (expected: 1 to 255, together with --exec)");
            }
        }
        queues.forEach(TopicName::check);
    }

    private JobWorker.Builder worker(JobQueue queue, JobSettings settings, JobHandler handler) {
        JobWorker.Builder worker = queue.worker()
                .worker(name)
                .concurrency((int) Math.min(workers == null ? settings.workers() : workers, max))
                .timeout(timeoutEach == null ? settings.timeout() : timeoutEach)
                .attemptsMax(settings.attemptsMax())
                .tags(tags);
        if (prefetch != null) {
            worker.prefetch(prefetch);
        }
        types.forEach(type -> worker.handle(type, handler));
        return types.isEmpty() ? worker.handle(handler) : worker;
    }

    /** Starts the workers whose queues now exist. Their settings cannot be checked any earlier. */
    private void startExisting(
            Map<String, JobWorker.Builder> waiting, Queues admin, JobSettings settings, WorkerGroup group) {
        List<QueueDescription> existing = waiting.keySet().stream()
                .map(admin::find)
                .flatMap(Optional::stream)
                .toList();
        int attempts = settings.attemptsMax();
        for (QueueDescription queue : existing) {
            if (attempts != JobSettings.NONE.attemptsMax() && attempts > queue.attemptsMax()) {
                throw new UsageException(config + " allows " + attempts
                        + " attempts, but the queue allows " + queue.attemptsMax()
                        + ". Raise its limit with: gq-admin alter-queue " + queue.name() + " --max-attempts "
                        + attempts);
            }
            if (queue.paused()) {
                common.remark(terminal, "Queue " + queue.name() + " is paused; waiting for it to be resumed.");
            }
        }
        for (QueueDescription queue : existing) {
            group.start(waiting.get(queue.name()).build());
            waiting.remove(queue.name());
        }
    }

    private @Nullable String attempt(String queue, RunningJob job, JobHandler work, WorkerGroup group)
            throws Exception {
        long number = started.incrementAndGet();
        if (number >= max) {
            group.stop();
        }
        if (number > max) {
            throw new InterruptedException("--max reached"); // a stopped worker releases the job
        }
        long startedAt = System.nanoTime();
        String outcome = "failed";
        String output = "";
        try {
            output = Objects.requireNonNullElse(work.handle(job), "");
            outcome = "completed";
            completed.incrementAndGet();
            return output;
        } catch (Exception e) {
            output = e instanceof InterruptedException ? "interrupted" : String.valueOf(e.getMessage());
            failed.incrementAndGet();
            throw e;
        } finally {
            try {
                print(queue, job, outcome, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedAt), output);
            } catch (UncheckedIOException e) {
                group.fail(e); // a closed stdout must not change the job's outcome
            }
        }
    }

    private synchronized void print(String queue, RunningJob job, String outcome, long ms, String output) {
        if (quiet) {
            return;
        }
        JsonObject json = JsonObject.of("id", job.id())
                .with("attempt", job.attempt())
                .with("outcome", outcome)
                .with("ms", ms)
                .with("told", output)
                .with("key", job.key())
                .with("queue", queue);
        String summary = outcome.equals("failed") ? FailureText.summary(output) : firstAndLastLine(output);
        reply(
                json,
                JobText.oneLine((queues.size() > 1 ? queue + "  " : "") + job.id() + "  " + outcome + "  " + ms + " ms"
                                + (summary.isEmpty() ? "" : "  " + summary))
                        + "\n");
    }

    private static String firstAndLastLine(String output) {
        List<String> lines = output.lines()
                .map(line -> JobText.shortened(line, LINE_SHOWN_MAX))
                .toList();
        return lines.size() < 2 ? String.join("", lines) : lines.get(0) + " ... " + lines.get(lines.size() - 1);
    }

    private static String sleep(RunningJob job) throws InterruptedException, JsonProcessingException {
        Thread.sleep(
                Math.max(0, JSON.readTree(job.payloadText()).path("sleep_ms").asLong()));
        return "";
    }

    private JobHandler formatted(JobHandler program) {
        ResultFormat chosen = resultFormat;
        return job -> {
            if (chosen != null) {
                job.resultFormat(chosen == ResultFormat.TEXT ? JobFormat.TEXT : JobFormat.JSON);
            }
            return program.handle(job);
        };
    }

    enum ResultFormat {
        TEXT,
        JSON
    }
}
