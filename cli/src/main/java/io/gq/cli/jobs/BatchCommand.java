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
final class BatchCommand implements Runnable {

    @Spec
    CommandSpec spec = CommandSpec.create();

    private BatchCommand() {}

    static CommandLine with(Terminal terminal) {
        return new CommandLine(new BatchCommand())
                .addSubcommand(new SealBatchCommand(terminal))
                .addSubcommand(new BatchStatusCommand(terminal))
                .addSubcommand(new WaitBatchCommand(terminal))
                .addSubcommand(new CancelBatchCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Specify a subcommand: " + String.join(", ", spec.subcommands().keySet()) + ".");
    }
}
