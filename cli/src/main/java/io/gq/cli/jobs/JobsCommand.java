package io.gq.cli.jobs;

import io.gq.cli.queue.DeadCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code gq jobs}. */
@Command(
        name = "jobs",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Enqueue, run and inspect jobs.",
            "A job is identified by its key and id, so enqueuing it again has no effect. Execution is at-least-once."
        })
@CommandHelp(
        subject = Subject.JOBS,
        examples = {"gq jobs enqueue --file jobs.json", "gq jobs run --exec ./send.sh", "gq jobs status"})
public final class JobsCommand implements Runnable {

    static final String QUEUE_DEFAULT = "jobs";
    static final String QUEUE_HELP = "Name of the queue. Default: jobs.";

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
                .addSubcommand(new RunNowCommand(terminal))
                .addSubcommand(new SignalJobCommand(terminal))
                .addSubcommand(new WaitJobCommand(terminal))
                .addSubcommand(JobBatchCommand.with(terminal))
                .addSubcommand(new ListWorkersCommand(terminal))
                .addSubcommand(new DeadCommand(terminal).defaultQueue(QUEUE_DEFAULT));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Specify a subcommand: " + String.join(", ", spec.subcommands().keySet()) + ".");
    }
}
