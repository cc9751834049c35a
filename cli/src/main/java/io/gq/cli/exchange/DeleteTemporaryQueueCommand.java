package io.gq.cli.exchange;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Amounts;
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

/** {@code gq-admin delete-temporary-queue}. */
@Command(
        name = "delete-temporary-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete an exclusive or auto-delete queue.",
            "Its messages and bindings are deleted too, and its consumers are cancelled. A client may declare it again."
        })
@CommandHelp(
        subject = Subject.AMQP,
        examples = {"gq-admin delete-temporary-queue notifications"})
public final class DeleteTemporaryQueueCommand extends AdminCommand {

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue, as list-temporary-queues shows it.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteTemporaryQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.exchanges().deleteTemporaryQueue(name));
            return planned(change(admin));
        }
        confirmation.require(terminal, () -> {
            pins().temporaryQueue(name);
            return change(admin);
        });
        admin.exchanges().deleteTemporaryQueue(name);
        done(Map.of("deleted", name), "deleted temporary queue " + name);
        return ExitCodes.OK;
    }

    private Change change(Admin admin) {
        Change change = new Change("delete temporary queue " + name);
        change.lookUp(
                "Its bindings",
                () -> change.withNames(
                        "binding",
                        admin.exchanges().bindings(true).stream()
                                .filter(binding -> binding.touches("", name))
                                .map(Binding::toString)
                                .toList()));
        return change.lookUp(
                "Its messages",
                () -> admin.exchanges().temporaryQueues().stream()
                        .filter(queue -> queue.name().equals(name) && queue.consumers() >= 0)
                        .forEach(queue -> change.with(Amounts.count(queue.messages(), "waiting message")
                                        + ", and any unacknowledged ones")
                                .with(Amounts.count(queue.consumers(), "consumer"))));
    }
}
