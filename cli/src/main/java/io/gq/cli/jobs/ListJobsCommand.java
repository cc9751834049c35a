package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobStatus;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq jobs list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List jobs.",
            "Jobs are ordered by partition, oldest first, unless --newest is given. DURATION is that of the last attempt, and the last column also shows what a scheduled job waits for. A job that has ended is listed until its deduplication window expires."
        })
@CommandHelp(
        examples = {
            "gq jobs list --newest",
            "gq jobs list --state dead --batch import-7",
            "gq jobs list --state pending --all -o json"
        })
final class ListJobsCommand extends ClientCommand {

    private static final int MAX_DEFAULT = 20;

    @Mixin
    JobFilter filter = new JobFilter();

    @Option(names = "--key", paramLabel = "KEY", description = "Select jobs with this key.")
    @Nullable
    String key;

    @Option(names = "--newest", description = "List the most recently enqueued jobs of all partitions first.")
    boolean newest;

    @Option(names = "--max", paramLabel = "N", description = "Maximum number of jobs. Default: 20.")
    @Nullable
    Long max;

    @Option(names = "--all", description = "List all jobs.")
    boolean all;

    @Option(
            names = "--after",
            paramLabel = "PARTITION-OFFSET",
            description =
                    "Continue after this position, which the previous page printed. With --newest, it is a list of positions.")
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
        filter.check();
        ListCursor cursor = new ListCursor(newest, after);
        Iterator<JobStatus> jobs =
                cursor.remaining(client.jobs(queue).within(limit), filter.state).iterator();
        ListOutput out = new ListOutput(
                terminal,
                common.json(),
                "ID",
                "STATE",
                "ATTEMPTS",
                "KEY",
                "TYPE",
                "WORKER",
                "BATCH",
                "ENQUEUED",
                "DURATION",
                "RESULT OR CAUSE");
        while (remaining > 0 && jobs.hasNext()) {
            JobStatus job = jobs.next();
            cursor.advance(job);
            if (matches(job)) {
                add(job, out);
                remaining--;
            }
        }
        out.finish();
        if (remaining == 0) {
            common.remark(
                    terminal,
                    "There may be more jobs. Continue with " + (newest ? "--newest " : "") + "--after " + cursor
                            + " or use --all.");
        }
        return ExitCodes.OK;
    }

    private boolean matches(JobStatus job) {
        return (key == null || key.equals(job.key())) && filter.matches(job);
    }

    private static void add(JobStatus job, ListOutput out) {
        out.add(
                JobText.json(job),
                job.id(),
                JobText.state(job),
                job.attempts(),
                job.key().equals(job.id()) ? "" : job.key(),
                job.type(),
                job.worker(),
                job.batch(),
                job.enqueued().map(JobText::seconds).orElse(""),
                JobText.duration(job).orElse(""),
                JobText.summary(job));
    }
}
