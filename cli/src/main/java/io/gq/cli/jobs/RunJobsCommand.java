package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Interrupts;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.RunningJob;
import io.gq.core.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            "Does jobs until Ctrl-C, which lets those that run end.",
            "--exec starts a program for each job: the payload is its input, GQ_JOB_ID, GQ_JOB_TYPE and GQ_JOB_ATTEMPT stand in its environment. Exit code 0:"
                    + " done, and the end of what it wrote is the result. Else it comes again. When the job's time is over, the program ends with all that it"
                    + " has started."
        })
final class RunJobsCommand extends ClientCommand {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration DRAIN_MAX = Duration.ofMinutes(10);

    @Option(names = "--exec", paramLabel = "COMMAND", description = "For the shell (sh -c).")
    @Nullable
    String exec;

    @Option(names = "--sleep", description = "Sleep for sleep_ms of the payload instead: to try things out.")
    boolean sleep;

    @Option(names = "--workers", paramLabel = "N", description = "So many at a time. Default: 8.")
    @Nullable
    Integer workers;

    @Option(
            names = "--timeout-each",
            paramLabel = "TIME",
            description = "For an attempt of a job that does not say it itself. Default: any time.")
    @Nullable
    Duration timeoutEach;

    @Option(
            names = "--tag",
            paramLabel = "TAG",
            description = "What this worker has: it also gets jobs that ask for it. May be given several times.")
    List<String> tags = List.of();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = {
                "YAML with worker_count, task_timeout and max_retry, at the top or below worker. Options come before it;",
                "of other keys a line says that they mean nothing here."
            })
    @Nullable
    Path config;

    @Option(names = "--max", paramLabel = "N", description = "End after so many attempts. Default: go on.")
    long max = Long.MAX_VALUE;

    @Option(names = "--quiet", description = "No line for each attempt.")
    boolean quiet;

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Default: jobs.")
    String queue = JobsCommand.QUEUE_DEFAULT;

    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    RunJobsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        String command = exec;
        if ((command == null) != sleep) {
            throw new UsageException("--exec, --sleep: " + (sleep ? "both" : "none") + " given (expected: one)");
        }
        JobSettings settings = config == null ? JobSettings.NONE : JobSettings.read(config, terminal::say);
        int atOnce = workers == null ? settings.workers() : workers;
        if (atOnce < 1 || max < 1) {
            throw new UsageException("--workers: " + atOnce + ", --max: " + max + " (expected: >= 1)");
        }
        JobHandler work = command == null ? RunJobsCommand::sleep : new ProgramJobs(command);
        try (JobWorker worker = client.jobs(queue)
                        .within(limit)
                        .worker()
                        .concurrency((int) Math.min(atOnce, max))
                        .timeout(timeoutEach == null ? settings.timeout() : timeoutEach)
                        .attemptsMax(settings.attemptsMax())
                        .tags(checked(tags))
                        .handle(job -> told(job, work))
                        .build();
                Interrupts interrupts = Interrupts.listen(() -> drain(worker), () -> {})) {
            enough = () -> inBackground(worker);
            worker.run();
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("queue", queue);
        json.put("completed", completed.get());
        json.put("failed", failed.get());
        done(json, "completed: " + completed + ", failed attempts: " + failed);
        return ExitCodes.OK;
    }

    private static List<String> checked(List<String> tags) {
        try {
            return Tags.in(Tags.text(tags));
        } catch (IllegalArgumentException e) {
            throw new UsageException("--tag: " + e.getMessage());
        }
    }

    private volatile Runnable enough = () -> {};

    private static void inBackground(JobWorker worker) {
        Thread thread = new Thread(() -> drain(worker), "gq-jobs-end");
        thread.setDaemon(true);
        thread.start();
    }

    private static void drain(JobWorker worker) {
        try {
            boolean unused = worker.drain(DRAIN_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private @Nullable String told(RunningJob job, JobHandler work) throws Exception {
        long began = System.nanoTime();
        try {
            String result = work.handle(job);
            completed.incrementAndGet();
            tell(job, "completed", began, result == null ? "" : result);
            return result;
        } catch (Exception e) {
            failed.incrementAndGet();
            tell(
                    job,
                    "failed",
                    began,
                    e instanceof InterruptedException ? "interrupted" : String.valueOf(e.getMessage()));
            throw e;
        } finally {
            if (completed.get() + failed.get() >= max) {
                enough.run();
            }
        }
    }

    private void tell(RunningJob job, String how, long began, String what) {
        if (quiet) {
            return;
        }
        long ms = (System.nanoTime() - began) / 1_000_000;
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", job.id());
        json.put("attempt", job.attempt());
        json.put("outcome", how);
        json.put("ms", ms);
        json.put("told", what);
        String line = what.lines().findFirst().orElse("");
        reply(json, job.id() + "  " + how + "  " + ms + " ms" + (line.isEmpty() ? "" : "  " + line) + "\n");
    }

    private static String sleep(RunningJob job) throws InterruptedException, JsonProcessingException {
        Thread.sleep(
                Math.max(0, JSON.readTree(job.payloadText()).path("sleep_ms").asLong()));
        return "";
    }
}
