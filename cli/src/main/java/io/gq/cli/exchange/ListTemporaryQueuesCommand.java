package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.core.amqp.TemporaryQueue;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;

/** {@code gq-admin list-temporary-queues}. */
@Command(
        name = "list-temporary-queues",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List the exclusive and auto-delete queues.",
            "They are in the memory of one broker, and end with their clients. AMQP's other queues appear in list-queues."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin list-temporary-queues"})
public final class ListTemporaryQueuesCommand extends AdminCommand {

    public ListTemporaryQueuesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        List<JsonObject> queues = admin.exchanges().temporaryQueues().stream()
                .map(ListTemporaryQueuesCommand::json)
                .toList();
        Table table = new Table("QUEUE", "BROKER", "FLAGS", "MESSAGES", "CONSUMERS");
        for (JsonObject queue : queues) {
            table.row(
                    queue.get("name"),
                    queue.get("broker"),
                    ExchangeText.flags(queue, "exclusive", "auto_delete"),
                    Objects.toString(queue.get("messages"), "?"),
                    Objects.toString(queue.get("consumers"), "?"));
        }
        reply(queues, table.text());
        return ExitCodes.OK;
    }

    private static JsonObject json(TemporaryQueue queue) {
        boolean counted = queue.consumers() >= 0;
        return JsonObject.of("name", queue.name())
                .with("broker", queue.broker())
                .with("exclusive", queue.exclusive())
                .with("auto_delete", queue.autoDelete())
                .with("messages", counted ? queue.messages() : null)
                .with("consumers", counted ? queue.consumers() : null);
    }
}
