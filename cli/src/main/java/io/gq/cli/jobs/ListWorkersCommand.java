package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.queue.WorkerDescription;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq jobs workers}. */
@Command(
        name = "workers",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List the workers of a queue.",
            "Shows the workers that hold leases or have recently requested jobs, so a stopped worker remains listed briefly."
        })
@CommandHelp(examples = {"gq jobs workers --queue emails"})
final class ListWorkersCommand extends ClientCommand {

    @Option(names = "--queue", paramLabel = "QUEUE", description = JobsCommand.QUEUE_HELP)
    String queue = JobsCommand.QUEUE_DEFAULT;

    ListWorkersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        ListOutput out = new ListOutput(terminal, common.json(), "WORKER", "LEASED", "LAST REQUEST", "TAGS", "TYPES");
        for (WorkerDescription worker : client.queues().within(limit).workers(queue)) {
            JsonObject json = JsonObject.of("name", worker.name())
                    .with("leased", worker.leased())
                    .with("waiting", worker.waiting())
                    .with(
                            "last_poll_ms",
                            worker.sinceLastRequest().map(Duration::toMillis).orElse(null))
                    .with("tags", worker.tags())
                    .with("types", worker.types());
            String last = worker.sinceLastRequest()
                    .map(time -> time.toSeconds() + " s ago")
                    .orElse("unknown");
            out.add(
                    json,
                    worker.name(),
                    worker.leased(),
                    worker.waiting() ? "waiting" : last,
                    String.join(",", worker.tags()),
                    String.join(",", worker.types()));
        }
        out.finish();
        return ExitCodes.OK;
    }
}
