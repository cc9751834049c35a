package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobStatus;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.UnmatchedJobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq jobs status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Show job counts by state, or the details of jobs.",
            "Without ids, it also names pending jobs that match no worker.",
            "With ids, shows the state, type, times, payload, steps, attempts and result of every job that has one of them, and what it waits for. The values of steps are shortened, except with -o json."
        })
@CommandHelp(examples = {"gq jobs status", "gq jobs status invoice-7 --key customer-42"})
final class JobStatusCommand extends ClientCommand {

    private static final int UNMATCHED_SHOWN_MAX = 10;

    /** Bounds the payloads that are in memory together. */
    private static final int BATCH = 100;

    @Parameters(arity = "0..*", paramLabel = "ID", description = "Ids of the jobs.")
    List<String> ids = List.of();

    @Mixin
    JobSelection selection = new JobSelection();

    JobStatusCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (ids.isEmpty()) {
            if (selection.key != null) {
                throw new UsageException("--key needs a job id. To see all jobs of a key, use: gq jobs list --key KEY");
            }
            counts(client, limit);
            return ExitCodes.OK;
        }
        JobQueue jobs = client.jobs(selection.queue).within(limit);
        int code = ExitCodes.OK;
        for (int from = 0; from < ids.size(); from += BATCH) {
            List<String> batch = ids.subList(from, Math.min(ids.size(), from + BATCH));
            Map<String, List<JobStatus>> found =
                    jobs.inspect(batch, selection.key).stream().collect(Collectors.groupingBy(JobStatus::id));
            for (String id : batch) {
                if (found.containsKey(id)) {
                    found.get(id).forEach(job -> reply(JobText.json(job), JobText.text(job)));
                } else {
                    terminal.say(selection.notFound(id));
                    code = ExitCodes.NOT_FOUND;
                }
            }
        }
        return code;
    }

    private void counts(GqClient client, Duration limit) {
        QueueDescription queue = client.queues().within(limit).describe(selection.queue);
        QueueDepth depth = client.queues().within(limit).depth(queue.name());
        // Brokers before 0.3.0 report delayed records only through the schedule service.
        long delayed = ClusterFeatures.has(client, limit, Feature.STORED_TABLES)
                ? depth.delayed()
                : client.schedules().within(limit).next(queue.topic(), 1).waiting();
        List<UnmatchedJobs> unmatched = depth.ready() == 0 ? List.of() : unmatched(client, limit, queue.name());
        JsonObject json = JsonObject.of("queue", queue.name())
                .with("pending", depth.ready())
                .with("in_flight", depth.leased())
                .with("waiting", depth.waiting())
                .with("completed", depth.acknowledged())
                .with("dead", depth.deadLetters())
                .with("dead_letters", depth.deadLetters())
                .with("delayed", delayed)
                .with("cancelled", depth.cancelled())
                .with("paused", queue.paused())
                .with(
                        "unmatched",
                        unmatched.stream().map(JobStatusCommand::json).toList());
        Table table = new Table(
                "PENDING", "IN FLIGHT", "WAITING TO RETRY", "COMPLETED", "DEAD LETTERS", "DELAYED", "CANCELLED");
        table.row(
                depth.ready(),
                depth.leased(),
                depth.waiting(),
                depth.acknowledged(),
                depth.deadLetters(),
                delayed,
                depth.cancelled());
        reply(json, table.text());
        unmatched.stream()
                .limit(UNMATCHED_SHOWN_MAX)
                .forEach(group -> common.remark(terminal, JobText.oneLine(group.describe() + ".")));
        if (unmatched.size() > UNMATCHED_SHOWN_MAX) {
            common.remark(terminal, "Further jobs match no worker. To list more of them, add -o json.");
        }
        if (queue.paused()) {
            common.remark(terminal, "The queue is paused. Resume it with: gq-admin resume-queue " + queue.name());
        }
    }

    /** The counts are still useful if the brokers are too old, or the caller only owns the queue. */
    private static List<UnmatchedJobs> unmatched(GqClient client, Duration limit, String queue) {
        try {
            return client.queues().within(limit).unmatchedJobs(queue);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION && e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return List.of();
        }
    }

    private static JsonObject json(UnmatchedJobs group) {
        return JsonObject.of("type", group.type())
                .with("tags", group.tags())
                .with("jobs", group.jobs())
                .with("at_least", group.atLeast());
    }
}
