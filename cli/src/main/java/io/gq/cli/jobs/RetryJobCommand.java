package io.gq.cli.jobs;

import io.gq.cli.queue.DeadLetters;
import io.gq.cli.queue.Redrive;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.core.record.BrokerHeaders;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq jobs retry}. */
@Command(
        name = "retry",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Enqueues dead jobs again; gq dead redrive does so with all, or by cause.")
final class RetryJobCommand extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "ID", description = "Of a dead job.")
    List<String> ids = List.of();

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Default: jobs.")
    String queue = JobsCommand.QUEUE_DEFAULT;

    RetryJobCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Set<String> left = new HashSet<>(ids);
        long sent = new Redrive(client, new DeadLetters(client, limit, queue), 0, left.size())
                .send(record -> left.remove(record.header(BrokerHeaders.ID).orElse("")));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("queue", queue);
        json.put("retried", sent);
        json.put("not_dead", List.copyOf(left));
        done(json, "retried: " + sent + (left.isEmpty() ? "" : "; not among the dead: " + String.join(", ", left)));
        return left.isEmpty() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }
}
