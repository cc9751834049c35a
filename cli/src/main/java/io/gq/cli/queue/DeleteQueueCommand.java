package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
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

    public DeleteQueueCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        client.queues().within(limit).delete(queue);
        done(Map.of("deleted", queue), "deleted queue " + queue);
        return ExitCodes.OK;
    }
}
