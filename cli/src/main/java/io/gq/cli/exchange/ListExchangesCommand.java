package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.core.amqp.Exchange;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-exchanges}. */
@Command(
        name = "list-exchanges",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List the exchanges of AMQP clients.",
            "Every virtual host also has amq.direct, amq.fanout, amq.topic, amq.headers and amq.match."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin list-exchanges"})
public final class ListExchangesCommand extends AdminCommand {

    public ListExchangesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        List<Exchange> exchanges = admin.exchanges().list();
        Table table = new Table("EXCHANGE", "TYPE", "FLAGS", "ALTERNATE");
        for (Exchange exchange : exchanges) {
            table.row(
                    exchange.name(),
                    exchange.type(),
                    ExchangeText.flags(ExchangeText.json(exchange), "durable", "auto_delete", "internal", "delayed"),
                    ExchangeText.orDash(exchange.alternate()));
        }
        reply(exchanges.stream().map(ExchangeText::json).toList(), table.text());
        return ExitCodes.OK;
    }
}
