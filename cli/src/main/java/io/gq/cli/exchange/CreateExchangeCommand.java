package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.core.amqp.Exchange;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin create-exchange}. */
@Command(
        name = "create-exchange",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Create an exchange for AMQP clients.",
            "It succeeds too if an equal one exists. In a virtual host other than /, the name starts with that of the host and a dot."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin create-exchange events --type topic"})
public final class CreateExchangeCommand extends AdminCommand {

    @Parameters(paramLabel = "EXCHANGE", description = "Name of the exchange.")
    String name = "";

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            defaultValue = "direct",
            description = "direct, fanout, topic or headers. Default: ${DEFAULT-VALUE}.")
    String type = "direct";

    @Option(
            names = "--alternate",
            paramLabel = "EXCHANGE",
            description = "Receives the messages that match no binding.")
    String alternate = "";

    @Option(names = "--delayed", description = "Delay each message by the milliseconds in its header x-delay.")
    boolean delayed;

    @Option(names = "--internal", description = "Accept messages only from other exchanges.")
    boolean internal;

    @Option(names = "--auto-delete", description = "Delete the exchange with its last binding.")
    boolean autoDelete;

    @Option(
            names = "--transient",
            description = "Match clients that declare it as not durable. It survives restarts all the same.")
    boolean notDurable;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public CreateExchangeCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        Exchange exchange = new Exchange(name, type, !notDurable, autoDelete, internal, alternate, delayed);
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.exchanges().create(exchange));
            return planned(new Change("create " + type + " exchange " + name));
        }
        admin.exchanges().create(exchange);
        done(ExchangeText.json(exchange), "created exchange " + name);
        return ExitCodes.OK;
    }
}
