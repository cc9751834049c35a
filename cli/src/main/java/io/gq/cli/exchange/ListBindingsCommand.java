package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.core.amqp.Binding;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin list-bindings}. */
@Command(
        name = "list-bindings",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"List the bindings of exchanges."})
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin list-bindings", "gq-admin list-bindings --queue orders"})
public final class ListBindingsCommand extends AdminCommand {

    @Option(names = "--exchange", paramLabel = "EXCHANGE", description = "Only those from or to this exchange.")
    String exchange = "";

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Only those to this queue.")
    String queue = "";

    public ListBindingsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        List<Binding> bindings = admin.exchanges().bindings(true).stream()
                .filter(binding -> binding.touches(exchange, queue))
                .toList();
        Table table = new Table("SOURCE", "KEY", "DESTINATION", "KIND", "ARGUMENTS");
        for (Binding binding : bindings) {
            table.row(
                    binding.source(),
                    ExchangeText.orDash(binding.routingKey()),
                    binding.destination(),
                    binding.toQueue() ? "queue" : "exchange",
                    binding.arguments().isEmpty() ? "-" : binding.arguments().toString());
        }
        reply(bindings.stream().map(ExchangeText::json).toList(), table.text());
        return ExitCodes.OK;
    }
}
