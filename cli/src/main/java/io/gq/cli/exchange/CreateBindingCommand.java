package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.core.amqp.Binding;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq-admin create-binding}. */
@Command(
        name = "create-binding",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Bind a queue or an exchange to an exchange.",
            "The queue must have one partition. It succeeds too if the binding exists."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {
            "gq-admin create-binding events --queue orders --key 'order.*'",
            "gq-admin create-binding amq.headers --queue reports --argument format=pdf"
        })
public final class CreateBindingCommand extends AdminCommand {

    @Mixin
    BindingOptions options = new BindingOptions();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public CreateBindingCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        Binding binding = options.binding();
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.exchanges().bind(binding));
            return planned(new Change("create binding " + binding));
        }
        admin.exchanges().bind(binding);
        done(ExchangeText.json(binding), "created binding " + binding);
        return ExitCodes.OK;
    }
}
