package io.gq.cli.jobs;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq jobs signal}. */
@Command(
        name = "signal",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Send a signal to a job.",
            "The job keeps the signal until its handler waits for it. Sending the same signal again succeeds.",
            "Exits with 3 if the job is unknown, and with 1 if it is delayed or has ended, already has the signal with another value, or its wait has timed out."
        })
@CommandHelp(
        examples = {
            "gq jobs signal order-7 approval",
            "gq jobs signal order-7 approval --value false --key customer-42",
            "gq jobs signal order-7 code --value 123456 --format text",
            "gq jobs signal order-7 payment --file receipt.json"
        })
final class SignalJobCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "Id of the job.")
    String id = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the signal.")
    String name = "";

    @Mixin
    SignalValueOptions input = new SignalValueOptions();

    @Mixin
    JobSelection selection = new JobSelection();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    SignalJobCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        var unused = StepLimits.checkName(name);
        StepValue value = input.read(terminal);
        Consumer<GqClient> send =
                target -> target.jobs(selection.queue).within(limit).signal(id, selection.key, name, value);
        String signal = JobText.oneLine("signal '" + name + "' to job " + id + " with the "
                + (value.text() ? "text " : "JSON value ") + StepText.shortened(value));
        if (dryRun.requested()) {
            validate(send);
            return planned(new Change("send " + signal));
        }
        send.accept(client);
        done(
                JsonObject.of("queue", selection.queue)
                        .with("id", id)
                        .with("name", name)
                        .with("value", value.content())
                        .with("value_format", StepText.format(value)),
                "sent: " + signal);
        return ExitCodes.OK;
    }
}
