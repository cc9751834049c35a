package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq jobs wait}. */
@Command(
        name = "wait",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Wait for jobs to end and print their results.",
            "Waits indefinitely unless --timeout is given. Exits with 0 if all jobs completed, 1 if one is dead or cancelled, 3 if one is unknown, and 5 on timeout.",
            "If a debounced job is superseded, it waits for the job that runs in its place.",
            "A job whose result was dropped, such as one of more than 64 KB, has completed, but has no result to print."
        })
@CommandHelp(examples = {"gq jobs wait report-7", "gq jobs wait report-7 --timeout 5m -o json"})
final class WaitJobCommand extends ClientCommand {

    static final Duration FOREVER = Duration.ofDays(36_500);

    @Parameters(arity = "1..*", paramLabel = "ID", description = "Ids of the jobs.")
    List<String> ids = List.of();

    @Mixin
    JobSelection selection = new JobSelection();

    WaitJobCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JobQueue jobs = client.jobs(selection.queue).within(limit);
        Duration total = common.timeout(FOREVER);
        long started = System.nanoTime();
        int code = ExitCodes.OK;
        for (String id : ids) {
            long remainingMs =
                    Math.max(0, total.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started));
            JobStatus job = jobs.await(id, selection.key, Duration.ofMillis(remainingMs))
                    .orElse(null);
            if (job == null) {
                terminal.say(selection.notFound(id));
                code = ExitCodes.NOT_FOUND;
                continue;
            }
            if (!job.id().equals(id)) {
                common.remark(
                        terminal,
                        JobText.oneLine("Job '" + id + "' was superseded; job '" + job.id() + "' took its place."));
            }
            reply(JobText.json(job), job.result().isEmpty() || job.resultDropped() ? "" : job.result() + "\n");
            if (job.resultDropped()) {
                common.remark(
                        terminal,
                        JobText.oneLine("Job '" + job.id() + "' completed, but its result was not stored: "
                                + job.droppedReason()));
            }
            if (job.state() != JobState.COMPLETED) {
                common.remark(terminal, JobText.text(job).stripTrailing());
                code = Math.max(code, ExitCodes.ERROR);
            }
        }
        return code;
    }
}
