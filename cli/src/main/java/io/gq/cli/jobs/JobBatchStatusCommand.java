package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq jobs batch status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Show a batch's job counts and its completion job.", "To see its jobs, use gq jobs list --batch."
        })
@CommandHelp(examples = {"gq jobs batch status import-7"})
final class JobBatchStatusCommand extends ClientCommand {

    @Mixin
    JobBatchSelection selection = new JobBatchSelection();

    JobBatchStatusCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JobBatchStatus status =
                JobBatchStatus.read(client.jobs(selection.queue).within(limit).batch(selection.name));
        if (!status.exists()) {
            terminal.say(selection.notFound());
            return ExitCodes.NOT_FOUND;
        }
        reply(status.json(selection.queue), status.text());
        return ExitCodes.OK;
    }
}
