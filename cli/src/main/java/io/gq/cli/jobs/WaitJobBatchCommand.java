package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobBatch;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq jobs batch wait}. */
@Command(
        name = "wait",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Wait for a batch to end and show it.",
            "Waits until no job of the batch is open and, if it is sealed, its completion job has ended. Waits indefinitely unless --timeout is given.",
            "Exits with 0 if all of these jobs completed, 1 if one is dead or cancelled, 3 if the batch is unknown, and 5 on timeout."
        })
@CommandHelp(examples = {"gq jobs batch wait import-7", "gq jobs batch wait import-7 --timeout 1h -o json"})
final class WaitJobBatchCommand extends ClientCommand {

    private static final Duration POLL = Duration.ofMillis(250);

    @Mixin
    JobBatchSelection selection = new JobBatchSelection();

    WaitJobBatchCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JobBatch batch = client.jobs(selection.queue).within(limit).batch(selection.name);
        Duration total = common.timeout(WaitJobCommand.FOREVER);
        long started = System.nanoTime();
        Optional<JobBatchStatus> previous = Optional.of(JobBatchStatus.read(batch));
        while (true) {
            Optional<JobBatchStatus> current = readUnlessUnavailable(batch);
            // Partitions are counted at different moments, so one reading can miss a job that another job has just
            // added.
            if (current.filter(JobBatchStatus::ended).isPresent()
                    && current.map(JobBatchStatus::counts).equals(previous.map(JobBatchStatus::counts))) {
                return report(current.orElseThrow());
            }
            if (System.nanoTime() - started >= total.toNanos()) {
                throw timeout(total);
            }
            previous = current;
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static Optional<JobBatchStatus> readUnlessUnavailable(JobBatch batch) {
        try {
            return Optional.of(JobBatchStatus.read(batch));
        } catch (GqException e) {
            if (!e.retriable() && !e.outcomeUnknown()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private int report(JobBatchStatus status) {
        if (!status.exists()) {
            terminal.say(selection.notFound());
            return ExitCodes.NOT_FOUND;
        }
        reply(status.json(selection.queue), status.text());
        return status.succeeded() ? ExitCodes.OK : ExitCodes.ERROR;
    }

    private GqException timeout(Duration total) {
        return new GqException(
                ErrorCode.TIMEOUT,
                "Batch '" + selection.name + "' has not ended after " + Values.text(total) + ".",
                true,
                false,
                "wait longer, or check that the queue has workers for its jobs and its completion job",
                Duration.ZERO,
                null);
    }
}
