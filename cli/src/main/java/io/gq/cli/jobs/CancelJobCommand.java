package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq jobs cancel}. */
@Command(
        name = "cancel",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Cancels jobs; one that runs is interrupted within a third of the queue's lease (10 s).")
final class CancelJobCommand extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "ID", description = "Of a job.")
    List<String> ids = List.of();

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Default: jobs.")
    String queue = JobsCommand.QUEUE_DEFAULT;

    CancelJobCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        List<String> cancelled = new ArrayList<>();
        List<String> not = new ArrayList<>();
        for (String id : ids) {
            (client.jobs(queue).within(limit).cancel(id) ? cancelled : not).add(id);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("queue", queue);
        json.put("cancelled", cancelled);
        json.put("not_cancelled", not);
        done(
                json,
                "cancelled: " + cancelled.size()
                        + (not.isEmpty() ? "" : "; ended or unknown: " + String.join(", ", not)));
        return not.isEmpty() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }
}
