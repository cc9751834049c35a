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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq-admin delete-binding}. */
@Command(
        name = "delete-binding",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete a binding.",
            "The key and the arguments must be those of the binding. An auto-delete exchange is deleted with its last binding."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin delete-binding events --queue orders --key 'order.*'"})
public final class DeleteBindingCommand extends AdminCommand {

    @Mixin
    BindingOptions options = new BindingOptions();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteBindingCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        Binding binding = options.binding();
        Change change = new Change("delete binding " + binding);
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.exchanges().unbind(binding));
            return planned(change);
        }
        confirmation.require(terminal, () -> change);
        admin.exchanges().unbind(binding);
        done(ExchangeText.json(binding), "deleted binding " + binding);
        return ExitCodes.OK;
    }
}
