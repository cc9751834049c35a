package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq jobs list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Jobs, of each partition the oldest first.",
            "Those that are open, and the last ones that failed, were cancelled or have a result; others that are completed only count in status."
        })
final class ListJobsCommand extends ClientCommand {

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description = "Only those: scheduled, pending, in_flight, completed, dead, cancelled.")
    @Nullable
    JobState state;

    @Option(names = "--max", paramLabel = "N", description = "No more than so many, up to 1000. Default: 20.")
    int max = 20;

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Default: jobs.")
    String queue = JobsCommand.QUEUE_DEFAULT;

    ListJobsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        List<JobStatus> jobs = client.jobs(queue).within(limit).list(state, max);
        Table table = new Table("ID", "STATE", "ATTEMPTS", "WORKER", "LAST");
        jobs.forEach(job -> table.row(
                job.id(),
                JobText.state(job),
                job.attempts(),
                job.worker(),
                job.history().isEmpty()
                        ? ""
                        : job.history().get(job.history().size() - 1).cause()));
        reply(jobs.stream().map(JobText::json).toList(), table.text());
        return ExitCodes.OK;
    }
}
