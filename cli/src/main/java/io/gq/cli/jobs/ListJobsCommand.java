package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq jobs list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List jobs.",
            "Jobs are ordered by partition, oldest first. A job that has ended is listed until its deduplication window expires."
        })
@CommandHelp(examples = {"gq jobs list --state dead", "gq jobs list --state pending --all -o json"})
final class ListJobsCommand extends ClientCommand {

    private static final int MAX_DEFAULT = 20;
    private static final Pattern POSITION = Pattern.compile("([0-9]{1,9})-([0-9]{1,18})");

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description = "List only jobs that are scheduled, pending, in_flight, completed, dead or cancelled.")
    @Nullable
    JobState state;

    @Option(names = "--key", paramLabel = "KEY", description = "List only jobs with this key.")
    @Nullable
    String key;

    @Option(names = "--max", paramLabel = "N", description = "Maximum number of jobs. Default: 20.")
    @Nullable
    Long max;

    @Option(names = "--all", description = "List all jobs.")
    boolean all;

    @Option(
            names = "--after",
            paramLabel = "PARTITION-OFFSET",
            description = "Continue after this position, which the previous page printed.")
    @Nullable
    String after;

    @Option(names = "--queue", paramLabel = "QUEUE", description = JobsCommand.QUEUE_HELP)
    String queue = JobsCommand.QUEUE_DEFAULT;

    ListJobsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (max != null && (all || max < 1)) {
            throw new UsageException(all ? "Specify either --max or --all." : "--max: " + max + " (expected: >= 1)");
        }
        long remaining = all ? Long.MAX_VALUE : Objects.requireNonNullElse(max, (long) MAX_DEFAULT);
        Iterator<JobStatus> jobs = jobs(client.jobs(queue).within(limit))
                .filter(job -> key == null || key.equals(job.key()))
                .iterator();
        ListOutput out = new ListOutput(
                terminal, common.json(), "ID", "STATE", "ATTEMPTS", "KEY", "TYPE", "WORKER", "RESULT OR CAUSE");
        String position = "";
        for (; remaining > 0 && jobs.hasNext(); remaining--) {
            JobStatus job = jobs.next();
            String last = job.history().isEmpty()
                    ? ""
                    : job.history().get(job.history().size() - 1).cause();
            out.add(
                    JobText.json(job),
                    job.id(),
                    JobText.state(job),
                    job.attempts(),
                    job.key().equals(job.id()) ? "" : job.key(),
                    job.type(),
                    job.worker(),
                    last);
            position = job.partition() + "-" + job.offset();
        }
        out.finish();
        if (remaining == 0) {
            common.remark(terminal, "There may be more jobs. Continue with --after " + position + ", or use --all.");
        }
        return ExitCodes.OK;
    }

    private Stream<JobStatus> jobs(JobQueue jobs) {
        if (after == null) {
            return jobs.stream(state);
        }
        Matcher match = POSITION.matcher(after);
        if (!match.matches()) {
            throw new UsageException("--after: " + after + " (expected: PARTITION-OFFSET, such as 0-17)");
        }
        return jobs.stream(state, Integer.parseInt(match.group(1)), Long.parseLong(match.group(2)) + 1);
    }
}
