package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobStatus;
import io.gq.client.queue.QueueDepth;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq jobs status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "How jobs stand, each with its attempts and its result; without an ID, how many jobs stand how.")
final class JobStatusCommand extends ClientCommand {

    private static final int ASKED_MAX = 1_000;

    @Parameters(arity = "0..*", paramLabel = "ID", description = "Of a job.")
    List<String> ids = List.of();

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Default: jobs.")
    String queue = JobsCommand.QUEUE_DEFAULT;

    JobStatusCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (ids.isEmpty()) {
            all(client.queues().within(limit).depth(queue));
            return ExitCodes.OK;
        }
        JobQueue jobs = client.jobs(queue).within(limit);
        Map<String, JobStatus> found = new HashMap<>();
        for (int from = 0; from < ids.size(); from += ASKED_MAX) {
            jobs.status(ids.subList(from, Math.min(ids.size(), from + ASKED_MAX)))
                    .forEach(job -> found.putIfAbsent(job.id(), job));
        }
        int code = ExitCodes.OK;
        for (String id : ids) {
            JobStatus job = found.get(id);
            if (job == null) {
                terminal.say("job: '" + id + "' (expected: one that was enqueued in " + queue + " within a day)");
                code = ExitCodes.NOT_FOUND;
            } else {
                reply(JobText.json(job), JobText.text(job));
            }
        }
        return code;
    }

    private void all(QueueDepth depth) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("queue", queue);
        json.put("pending", depth.ready());
        json.put("in_flight", depth.leased());
        json.put("waiting", depth.waiting());
        json.put("completed", depth.acknowledged());
        json.put("dead", depth.buried() + depth.dead());
        Table table = new Table("PENDING", "IN FLIGHT", "WAIT FOR NEXT TRY", "COMPLETED", "DEAD");
        table.row(depth.ready(), depth.leased(), depth.waiting(), depth.acknowledged(), depth.buried() + depth.dead());
        reply(json, table.text());
    }
}
