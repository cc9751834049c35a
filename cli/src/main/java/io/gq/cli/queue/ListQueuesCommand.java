package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.queue.QueueDescription;
import io.gq.core.queue.QueueConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code gq-admin list-queues}. */
@Command(
        name = "list-queues",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"List queues and their settings."})
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin list-queues"})
public final class ListQueuesCommand extends ClientCommand {

    public ListQueuesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Table table = new Table("QUEUE", "TOPIC", "LEASE", "ATTEMPTS", "DEAD-LETTER TOPIC", "STATE");
        List<Map<String, Object>> json = new ArrayList<>();
        for (QueueDescription queue : client.queues().within(limit).list()) {
            table.row(
                    queue.name(),
                    queue.topic(),
                    Values.text(queue.lease()),
                    QueueConfig.hasUnlimitedAttempts(queue.config()) ? "unlimited" : queue.attemptsMax(),
                    QueueConfig.discardsDeadLetters(queue.config()) ? "-" : queue.deadLetterTopic(),
                    queue.paused() ? "paused" : "active");
            json.add(QueueText.json(queue));
        }
        reply(json, table.text());
        return ExitCodes.OK;
    }
}
