package io.gq.cli.activity;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Activity;
import io.gq.client.admin.Admin;
import io.gq.core.activity.ConnectionDescription;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin list-connections}. */
@Command(
        name = "list-connections",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List clients' connections and the topics they write to.",
            "Lists gRPC, Kafka, AMQP and REST connections to all brokers. Topics are not recorded for AMQP and REST."
        })
@CommandHelp(
        subject = Subject.CLUSTER,
        examples = {"gq-admin list-connections", "gq-admin list-connections --topic orders"})
public final class ListConnectionsCommand extends AdminCommand {

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the producers of this topic.")
    String topic = "";

    @Option(names = "--user", paramLabel = "NAME", description = "Only the connections of this user.")
    String user = "";

    public ListConnectionsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        Activity.Connections found = admin.activity().connections();
        ListOutput out = new ListOutput(
                terminal,
                common.json(),
                "BROKER",
                "PROTOCOL",
                "ADDRESS",
                "PRINCIPAL",
                "CLIENT",
                "OPENED",
                "PRODUCES TO");
        found.connections().stream()
                .filter(open -> topic.isEmpty() || open.producesTo().contains(topic))
                .filter(open -> user.isEmpty() || open.principal().equals("user:" + user))
                .forEach(open -> out.add(
                        json(open),
                        open.broker(),
                        open.protocol() + (open.encrypted() ? "+tls" : ""),
                        open.address(),
                        open.principal(),
                        open.client(),
                        Instant.ofEpochSecond(open.openedMs() / 1000),
                        String.join(", ", open.producesTo())));
        out.finish();
        found.unavailableBrokers()
                .forEach(broker -> terminal.say("warning: broker " + broker + " did not report its connections."));
        return ExitCodes.OK;
    }

    private static JsonObject json(ConnectionDescription open) {
        return JsonObject.of("broker", open.broker())
                .with("protocol", open.protocol())
                .with("listener", open.listener())
                .with("address", open.address())
                .with("port", open.port())
                .with("encrypted", open.encrypted())
                .with("principal", open.principal())
                .with("client", open.client())
                .with("opened_ms", open.openedMs())
                .with("produces_to", open.producesTo());
    }
}
