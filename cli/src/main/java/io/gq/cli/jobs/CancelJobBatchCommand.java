package io.gq.cli.jobs;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobBatch;
import io.gq.client.jobs.JobQueue;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq jobs batch cancel}. */
@Command(
        name = "cancel",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Cancel the open jobs of a batch.",
            "The completion job of a sealed batch then runs with the counts. To prevent that, first cancel the job BATCH@completion.",
            "It is safe to repeat. Exits with 1 if jobs are still open afterwards, and 3 if the batch is unknown."
        })
@CommandHelp(examples = {"gq jobs batch cancel import-7"})
final class CancelJobBatchCommand extends ClientCommand {

    /** A job can change its state or add jobs during a pass, and a producer that keeps adding them must not prevent the end. */
    private static final int PASSES_MAX = 5;

    @Mixin
    JobBatchSelection selection = new JobBatchSelection();

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    CancelJobBatchCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (confirmation.asks(terminal)) {
            pins().queue(selection.queue);
            pins().topic(selection.queue);
        }
        JobQueue jobs = client.jobs(selection.queue).within(limit);
        JobBatch batch = jobs.batch(selection.name);
        JobBatchStatus before = JobBatchStatus.read(batch);
        if (!before.exists()) {
            terminal.say(selection.notFound());
            return ExitCodes.NOT_FOUND;
        }
        long open = before.counts().open();
        if (dryRun.requested()) {
            validate(dry -> new JobSweep(dry, selection.queue, JobAction.CANCEL, limit)
                    .changeFirst(JobAction.CANCEL.states(), job -> job.batch().equals(selection.name)));
            return planned(new Change("cancel " + JobText.jobs(open) + " of batch " + batch.name()));
        }
        if (open > 0) {
            confirmation.require(terminal, "This cancels " + JobText.jobs(open) + " of batch " + batch.name() + ".");
        }
        JobSweep sweep = new JobSweep(client, selection.queue, JobAction.CANCEL, limit);
        for (int pass = 0; open > 0 && pass < PASSES_MAX; pass++) {
            sweep.run(JobAction.CANCEL.states(), job -> job.batch().equals(selection.name), count -> {});
            open = batch.counts().open();
        }
        JsonObject json = JsonObject.of("queue", selection.queue)
                .with("batch", batch.name())
                .with("cancelled", sweep.changed())
                .with("open", open);
        done(json, "cancelled: " + sweep.changed() + (open == 0 ? "" : "; still open: " + open));
        return open == 0 ? ExitCodes.OK : ExitCodes.ERROR;
    }
}
