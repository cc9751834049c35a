package io.gq.cli.jobs;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code gq jobs batch}. */
@Command(
        name = "batch",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Seal, inspect and cancel batches of jobs.",
            "Jobs join a batch with gq jobs enqueue --batch. Once a sealed batch has no open job, the queue runs its completion job."
        })
@CommandHelp(examples = {"gq jobs batch seal import-7 --type report", "gq jobs batch wait import-7"})
final class JobBatchCommand implements Runnable {

    @Spec
    CommandSpec spec = CommandSpec.create();

    private JobBatchCommand() {}

    static CommandLine with(Terminal terminal) {
        return new CommandLine(new JobBatchCommand())
                .addSubcommand(new SealJobBatchCommand(terminal))
                .addSubcommand(new JobBatchStatusCommand(terminal))
                .addSubcommand(new WaitJobBatchCommand(terminal))
                .addSubcommand(new CancelJobBatchCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Specify a subcommand: " + String.join(", ", spec.subcommands().keySet()) + ".");
    }
}
