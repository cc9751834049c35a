package io.gq.cli.queue;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-queue}. */
@Command(
        name = "delete-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete a queue.",
            "The status of its records and jobs is lost. Its topic and dead-letter topic are kept. To change settings, use alter-queue instead."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin delete-queue emails"})
public final class DeleteQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String queue = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteQueueCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Queues queues = client.queues().within(limit);
        if (dryRun.requested()) {
            validate(dry -> dry.queues().within(limit).delete(queue));
            return planned(change(queues));
        }
        confirmation.require(terminal, () -> {
            pins().queue(queue);
            return change(queues);
        });
        queues.delete(queue);
        done(Map.of("deleted", queue), "deleted queue " + queue);
        return ExitCodes.OK;
    }

    private Change change(Queues queues) {
        QueueDescription found = queues.describe(queue);
        Change change = new Change("delete " + (found.jobs() ? "job queue " : "queue ") + queue);
        return change.lookUp(
                        "Its backlog",
                        () -> change.with("the status of " + QueueBacklog.text(found, queues.depth(queue))))
                .with("What stays: topic " + found.topic() + " with its records and schedules, and dead-letter topic "
                        + found.deadLetterTopic() + ".");
    }
}
