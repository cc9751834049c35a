package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin purge-queue}. */
@Command(
        name = "purge-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Remove all waiting records from a queue.",
            "Removes records that are ready or in retry backoff, and a job queue's delayed jobs. Purged jobs become cancelled. Leased records, dead letters and the topic's contents are kept."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin purge-queue emails --yes"})
public final class PurgeQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    @Mixin
    Confirmation confirmation = new Confirmation();

    public PurgeQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(10));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        confirmation.require(terminal, "This removes all waiting records from queue " + name + ".");
        long purged = client.queues().within(limit).purge(name);
        JsonObject json = JsonObject.of("queue", name).with("purged", purged);
        done(json, "purged: " + purged + " records from " + name);
        return ExitCodes.OK;
    }
}
