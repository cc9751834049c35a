package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.core.amqp.Binding;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-exchange}. */
@Command(
        name = "delete-exchange",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete an exchange and its bindings.",
            "Its queues and their messages are kept. Clients that still publish to it get an error."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin delete-exchange events"})
public final class DeleteExchangeCommand extends AdminCommand {

    @Parameters(paramLabel = "EXCHANGE", description = "Name of the exchange.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteExchangeCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.exchanges().delete(name));
            return planned(change(admin));
        }
        confirmation.require(terminal, () -> {
            pins().exchange(name);
            return change(admin);
        });
        admin.exchanges().delete(name);
        done(Map.of("deleted", name), "deleted exchange " + name);
        return ExitCodes.OK;
    }

    private Change change(Admin admin) {
        Change change = new Change("delete exchange " + name);
        return change.lookUp(
                "Its bindings",
                () -> change.withNames(
                        "binding",
                        admin.exchanges().bindings(true).stream()
                                .filter(binding -> binding.touches(name, ""))
                                .map(Binding::toString)
                                .toList()));
    }
}
