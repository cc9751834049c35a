package io.gq.cli.queue;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.queue.PurgeCount;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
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

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public PurgeQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(10));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Queues queues = client.queues().within(limit);
        if (dryRun.requested()) {
            validate(dry -> dry.queues().within(limit).purge(name));
            return planned(change(queues));
        }
        confirmation.require(terminal, () -> {
            pins().queue(name);
            return change(queues);
        });

        PurgeCount purged = queues.purgeAndCount(name);
        JsonObject json =
                JsonObject.of("queue", name).with("purged", purged.records()).with("exact", purged.exact());
        String records = (purged.exact() ? "" : "at least ") + Amounts.count(purged.records(), "record");
        done(json, "purged: " + records + " from " + name);
        return ExitCodes.OK;
    }

    private Change change(Queues queues) {
        QueueDescription queue = queues.describe(name);
        Change change = new Change("purge queue " + name);
        return change.lookUp("Its backlog", () -> change.with(QueueBacklog.pending(queue, queues.depth(name))))
                .with("What stays: records in flight, dead letters, and the records of topic " + queue.topic() + ".");
    }
}
