package io.gq.cli.jobs;

import io.gq.cli.queue.Letters;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq jobs retry}. */
@Command(
        name = "retry",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Return dead jobs to their queue.",
            "Their attempts are reset. Their stored steps are kept, so a handler resumes at the step that failed. To retry all dead jobs, or to select them by cause, use gq jobs dead redrive."
        })
@CommandHelp(examples = {"gq jobs retry mail-1", "gq jobs retry invoice-7 --key customer-42"})
final class RetryJobCommand extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "ID", description = "Ids of the jobs.")
    List<String> ids = List.of();

    @Mixin
    JobSelection selection = new JobSelection();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    RetryJobCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JobQueue jobs = client.jobs(selection.queue).within(limit);
        Map<Boolean, List<String>> outcome = selection.change(
                jobs, ids, id -> dryRun.requested() ? isDead(jobs, id) : retry(client, limit, jobs, id));
        List<String> changed = outcome.get(true);
        List<String> skipped = outcome.get(false);
        if (dryRun.requested()) {
            validate(dry -> changed.forEach(
                    id -> dry.jobs(selection.queue).within(limit).retry(id, selection.key)));
            int exitCode = planned(new Change("retry " + JobText.jobs(changed.size()) + " in queue " + selection.queue)
                    .withNames("skipped id", skipped));
            return skipped.isEmpty() ? exitCode : ExitCodes.NOT_FOUND;
        }
        JsonObject json = JsonObject.of("queue", selection.queue)
                .with("retried", changed.size())
                .with("not_dead", skipped);
        done(json, "retried: " + changed.size() + JobSelection.skipped("not dead", skipped));
        return skipped.isEmpty() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }

    private boolean isDead(JobQueue jobs, String id) {
        return jobs.status(id, selection.key)
                .filter(job -> job.state() == JobState.DEAD)
                .isPresent();
    }

    private boolean retry(GqClient client, Duration limit, JobQueue jobs, String id) {
        try {
            return jobs.retry(id, selection.key);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            Letters letters = Letters.of(client, limit, selection.queue, (letter, reason) -> {
                throw reason;
            });
            return letters.redrive(
                            DeadLetterFilter.ALL.jobId(id).key(selection.key).max(1), 0)
                    > 0;
        }
    }
}
