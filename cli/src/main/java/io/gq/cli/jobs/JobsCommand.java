package io.gq.cli.jobs;

import io.gq.cli.queue.DeadCommand;
import io.gq.cli.support.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code gq jobs}: work that is done once, whatever breaks meanwhile. */
@Command(
        name = "jobs",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "enqueue|run|status|list|cancel|retry|dead",
        description = {
            "Enqueues jobs, does them, and shows how they stand.",
            "Each has an id, of which there is one job, however often it is enqueued within a day."
        })
public final class JobsCommand implements Runnable {

    static final String QUEUE_DEFAULT = "jobs";

    @Spec
    CommandSpec spec = CommandSpec.create();

    private JobsCommand() {}

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new JobsCommand())
                .addSubcommand(new EnqueueJobsCommand(terminal))
                .addSubcommand(new RunJobsCommand(terminal))
                .addSubcommand(new JobStatusCommand(terminal))
                .addSubcommand(new ListJobsCommand(terminal))
                .addSubcommand(new CancelJobCommand(terminal))
                .addSubcommand(new RetryJobCommand(terminal))
                .addSubcommand(new DeadCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "jobs: no command (expected: enqueue, run, status, list, cancel, retry or dead)");
    }
}
