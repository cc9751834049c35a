package io.gq.cli.jobs;

import io.gq.cli.queue.LimitOptions;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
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
            "Enqueues the jobs of a file: [{\"id\": \"1\", \"payload\": {...}}, ...], or one such job a line.",
            "More of a job: type, key, timeout_ms, delay_ms, priority (0 to 9), max_retry, tags. Nothing is sent of a file with a mistake; to send one again"
                    + " makes no job twice. Limits are those of a queue that is made."
        })
final class EnqueueJobsCommand extends ClientCommand {

    private static final int OPEN_MAX = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Option(names = "--file", paramLabel = "FILE", description = "Default: what comes in (stdin).")
    @Nullable
    Path file;

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Made if there is none. Default: jobs.")
    String queue = JobsCommand.QUEUE_DEFAULT;

    @Option(
            names = "--partitions",
            paramLabel = "P",
            description = "Of a queue that is made; they stay as many. Default: 6.")
    int partitions = 6;

    @Mixin
    LimitOptions limits = new LimitOptions();

    EnqueueJobsCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        try {
            Path given = file;
            if (given != null) {
                return enqueue(client, limit, new JobFile(given, given.toString()));
            }
            Path copy = Files.createTempFile("gq-jobs", ".json"); // it is read twice
            try {
                Files.copy(terminal.in(), copy, StandardCopyOption.REPLACE_EXISTING);
                return enqueue(client, limit, new JobFile(copy, "stdin"));
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int enqueue(GqClient client, Duration limit, JobFile jobs) throws IOException {
        long count = jobs.check(terminal::say);
        Semaphore room = new Semaphore(OPEN_MAX);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        try (JobQueue target = client.jobs(queue).within(limit).create(partitions, limits.limits())) {
            jobs.forEach(job -> {
                room.acquireUninterruptibly();
                if (failure.get() == null) {
                    var unused = target.enqueue(job).whenComplete((done, reason) -> {
                        if (reason != null) {
                            failure.compareAndSet(null, reason);
                        }
                        room.release();
                    });
                } else {
                    room.release();
                }
            });
            room.acquireUninterruptibly(OPEN_MAX);
        }
        Throwable reason = failure.get();
        if (reason != null) {
            terminal.say("not all jobs were enqueued; to send the file again makes none twice");
            throw reason instanceof RuntimeException known ? known : new IllegalStateException(reason);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("queue", queue);
        json.put("jobs", count);
        done(json, "enqueued: " + count + " jobs in " + queue);
        return ExitCodes.OK;
    }
}
