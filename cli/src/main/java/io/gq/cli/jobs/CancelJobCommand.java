package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq jobs cancel}. */
@Command(
        name = "cancel",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Cancel jobs.",
            "A running job is interrupted within a third of the queue's lease, by default 10s."
        })
@CommandHelp(examples = {"gq jobs cancel mail-1", "gq jobs cancel invoice-7 --key customer-42"})
final class CancelJobCommand extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "ID", description = "Ids of the jobs.")
    List<String> ids = List.of();

    @Mixin
    JobSelection selection = new JobSelection();

    CancelJobCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JobQueue jobs = client.jobs(selection.queue).within(limit);
        Map<Boolean, List<String>> outcome = selection.change(jobs, ids, id -> jobs.cancel(id, selection.key));
        List<String> changed = outcome.get(true);
        List<String> skipped = outcome.get(false);
        JsonObject json = JsonObject.of("queue", selection.queue)
                .with("cancelled", changed)
                .with("not_cancelled", skipped);
        done(json, "cancelled: " + changed.size() + JobSelection.skipped("ended or unknown", skipped));
        return skipped.isEmpty() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }
}
