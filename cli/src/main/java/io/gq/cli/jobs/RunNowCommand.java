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

/** {@code gq jobs run-now}. */
@Command(
        name = "run-now",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"End the delay or retry backoff of jobs."})
@CommandHelp(examples = {"gq jobs run-now mail-1", "gq jobs run-now invoice-7 --key customer-42"})
final class RunNowCommand extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "ID", description = "Ids of the jobs.")
    List<String> ids = List.of();

    @Mixin
    JobSelection selection = new JobSelection();

    RunNowCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JobQueue jobs = client.jobs(selection.queue).within(limit);
        Map<Boolean, List<String>> outcome = selection.change(jobs, ids, id -> jobs.runNow(id, selection.key));
        List<String> changed = outcome.get(true);
        List<String> skipped = outcome.get(false);
        JsonObject json = JsonObject.of("queue", selection.queue)
                .with("released", changed)
                .with("not_scheduled", skipped);
        done(json, "released: " + changed.size() + JobSelection.skipped("not scheduled", skipped));
        return skipped.isEmpty() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }
}
