package io.gq.cli.jobs;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobBatch;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.NewJob;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq jobs batch seal}. */
@Command(
        name = "seal",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Seal a batch with its completion job.",
            "The completion job has the id BATCH@completion, and runs once every job of the batch has ended, in any state. Seal a batch after its jobs were enqueued; a running job of the batch may still add others.",
            "Sealing a batch again changes nothing."
        })
@CommandHelp(
        examples = {
            "gq jobs batch seal import-7 --type report --payload ada@example.com",
            "gq jobs batch seal import-7 --file completion.json"
        })
final class SealJobBatchCommand extends ClientCommand {

    @Mixin
    JobBatchSelection selection = new JobBatchSelection();

    @Option(names = "--type", paramLabel = "TYPE", description = "Type of the completion job.")
    String type = "";

    @Option(names = "--payload", paramLabel = "TEXT", description = "Payload of the completion job.")
    String payload = "";

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "Read the completion job from a file, or - for standard input. It has the format of gq jobs enqueue, without id, key, delay_ms, run_at_ms, debounce_ms and replace.")
    @Nullable
    String file;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    SealJobBatchCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        try (JobQueue jobs = client.jobs(selection.queue).within(limit)) {
            JobBatch batch = jobs.batch(selection.name);
            NewJob completion = file == null ? fromOptions(batch.completionId()) : read(file);
            if (!client.queues().within(limit).describe(selection.queue).jobs()) {
                throw new UsageException(selection.queue + " is not a job queue. Convert it with: gq-admin alter-queue "
                        + selection.queue + " --jobs");
            }
            jobs.validator(false).accept(completion);
            Optional<BatchCounts> counts = countIfPermitted(batch);
            if (dryRun.requested()) {
                validate(dry -> dry.jobs(selection.queue)
                        .within(limit)
                        .batch(selection.name)
                        .seal(completion));
                return planned(new Change("seal batch " + batch.name()
                        + counts.map(SealJobBatchCommand::text).orElse("") + ", unless it is already sealed"));
            }
            boolean sealed = seal(batch, completion);
            if (sealed && counts.filter(found -> found.total() == 0).isPresent()) {
                terminal.say("warning: Batch " + batch.name() + " has no jobs, so its completion job runs now.");
            }
            JsonObject json = JsonObject.of("queue", selection.queue)
                    .with("batch", batch.name())
                    .with("id", batch.completionId())
                    .with("new", sealed);
            done(
                    json,
                    sealed
                            ? "sealed: " + batch.name()
                                    + counts.map(SealJobBatchCommand::text).orElse("") + "; completion job: "
                                    + batch.completionId()
                            : "already sealed: " + batch.name() + "; its completion job is unchanged");
            return ExitCodes.OK;
        }
    }

    private boolean seal(JobBatch batch, NewJob completion) {
        try {
            return batch.seal(completion) == EnqueueResult.NEW;
        } catch (JobTypeConflictException e) {
            terminal.say("warning: " + JobText.oneLine(String.valueOf(e.getMessage())));
            return false;
        }
    }

    /** Counting needs the permission to read the queue, which a producer may lack. */
    private static Optional<BatchCounts> countIfPermitted(JobBatch batch) {
        try {
            return Optional.of(batch.counts());
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static String text(BatchCounts counts) {
        return " with " + JobText.jobs(counts.total()) + " (" + counts.open() + " open)";
    }

    private NewJob fromOptions(String id) {
        return (payload.isEmpty() ? NewJob.of(id, new byte[0]) : NewJob.ofText(id, payload)).type(type);
    }

    private NewJob read(String path) {
        if (!type.isEmpty() || !payload.isEmpty()) {
            throw new UsageException("Specify either --file, or --type and --payload.");
        }
        try (JobFile input = new JobFile(path)) {
            input.load(terminal, remark -> common.remark(terminal, remark));
            if (input.count() > 1) {
                throw new UsageException("--file: " + JobText.jobs(input.count()) + " (expected: one completion job)");
            }
            if (input.withoutId() == 0 || input.replaces()) {
                throw new UsageException("A completion job can have no id or replace. Its id is BATCH@completion.");
            }
            List<InputJob> only = new ArrayList<>();
            input.forEach(only::add);
            return only.get(0).job();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
