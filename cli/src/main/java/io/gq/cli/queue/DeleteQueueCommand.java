package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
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
        description = "Deletes a queue. The records stay in its topic, the dead letters in theirs.")
public final class DeleteQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "The queue.")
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
