package io.gq.cli;

import io.gq.cli.cluster.DevCommand;
import io.gq.cli.jobs.JobsCommand;
import io.gq.cli.queue.DeadCommand;
import io.gq.cli.records.ConsumeCommand;
import io.gq.cli.records.ProduceCommand;
import io.gq.cli.schedule.ScheduleCommand;
import io.gq.cli.support.Commands;
import io.gq.cli.support.Terminal;
import io.gq.core.Version;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code gq}: writes and reads records. */
@Command(
        name = "gq",
        mixinStandardHelpOptions = true,
        version = "gq " + Version.NUMBER,
        synopsisSubcommandLabel = "produce|consume|jobs|dead|dev",
        description = {
            "Writes records to topics and reads them.",
            "gq bench puts load on a cluster and measures it: see gq bench --help."
        })
public final class Gq {

    private Gq() {}

    public static void main(String[] args) {
        System.exit(run(Terminal.ofProcess(), args));
    }

    static int run(Terminal terminal, String... args) {
        CommandLine root = new CommandLine(new Gq())
                .addSubcommand(new ProduceCommand(terminal))
                .addSubcommand(new ConsumeCommand(terminal))
                .addSubcommand(new DeadCommand(terminal))
                .addSubcommand(new ScheduleCommand(terminal))
                .addSubcommand(JobsCommand.with(terminal))
                .addSubcommand(new DevCommand())
                .addSubcommand(new GenerateCompletion());
        return new Commands(root, terminal).run(args);
    }
}
