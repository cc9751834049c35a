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

/** {@code gq-admin resume-queue}. */
@Command(
        name = "resume-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Resume delivery from a paused queue."})
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin resume-queue emails"})
public final class ResumeQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public ResumeQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (dryRun.requested()) {
            validate(dry -> dry.queues().within(limit).resume(name));
            return planned(new Change("resume queue "
                    + client.queues().within(limit).describe(name).name()));
        }
        done(QueueText.json(client.queues().within(limit).resume(name)), "resumed queue " + name);
        return ExitCodes.OK;
    }
}
