package io.gq.cli.queue;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin pause-queue}. */
@Command(
        name = "pause-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Suspend delivery from a queue.",
            "Producers can still write, and workers finish the records that they already hold."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin pause-queue emails"})
public final class PauseQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public PauseQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (dryRun.requested()) {
            validate(dry -> dry.queues().within(limit).pause(name));
            return planned(new Change("pause queue "
                    + client.queues().within(limit).describe(name).name()));
        }
        done(QueueText.json(client.queues().within(limit).pause(name)), "paused queue " + name);
        return ExitCodes.OK;
    }
}
