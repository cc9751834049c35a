package io.gq.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.ProgressLine;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.core.BrokerException;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.Exchange;
import io.gq.core.definitions.ClusterAccess;
import io.gq.core.definitions.Definitions;
import io.gq.core.definitions.Plan;
import io.gq.core.definitions.Planner;
import io.gq.core.definitions.QueueEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin import-rabbitmq}. */
@Command(
        name = "import-rabbitmq",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Create the queues and exchanges of a RabbitMQ export.",
            "Reads the file of rabbitmqctl export_definitions, and creates its queues, exchanges and bindings as clients would declare them. It names everything that it cannot map, such as users and policies. Messages are not copied.",
            "It changes and deletes nothing. After a failure, run the command again to finish."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {
            "gq-admin import-rabbitmq --file definitions.json --dry-run",
            "gq-admin import-rabbitmq --file shop.json --vhost shop"
        })
public final class ImportRabbitMqCommand extends ClientCommand {

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "RabbitMQ's definitions as JSON, or - for standard input.")
    String file = "";

    @Option(
            names = "--vhost",
            paramLabel = "NAME",
            description = "The virtual host, for the export of a single one, which does not name it. Default: /.")
    @Nullable
    String virtualHost;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public ImportRabbitMqCommand(Terminal terminal) {
        super(terminal, Duration.ofSeconds(30));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        JsonNode export = read();
        if (virtualHost != null
                && Stream.of("queues", "exchanges")
                        .anyMatch(section -> export.path(section).path(0).has("vhost"))) {
            throw new UsageException(
                    "--vhost does not apply, because the file names the virtual host of each definition.");
        }
        try (SdkAccess cluster = new SdkAccess(client, limit)) {
            Definitions definitions = RabbitMqMapping.map(
                    export,
                    Objects.requireNonNullElse(virtualHost, AmqpNames.ROOT),
                    new RabbitMqMapping.Existing(
                            byName(cluster.topics(), ClusterAccess.Topic::name),
                            byName(cluster.queues(), QueueEntry::name),
                            byName(cluster.exchanges().list(), Exchange::name)));
            Plan plan = Planner.plan(cluster, definitions, false).join();
            PlanReport report = new PlanReport(plan);
            String skipped = definitions.warnings().stream()
                    .map(line -> "not imported: " + line + "\n")
                    .collect(Collectors.joining());
            if (dryRun.requested()) {
                validate(dry -> ApplyCommand.rehearse(plan, dry, limit));
                reply(report.json().with("not_imported", definitions.warnings()), report.text() + skipped);
                return ExitCodes.OK;
            }
            Plan.Outcome outcome = ApplyCommand.apply(plan, cluster, new ProgressLine(terminal, !common.json()));
            reply(report.json(outcome).with("not_imported", definitions.warnings()), report.text(outcome) + skipped);
            BrokerException error = outcome.error();
            if (error != null) {
                throw plan.explain(outcome, error);
            }
            return ExitCodes.OK;
        }
    }

    private JsonNode read() {
        if (Files.isDirectory(Path.of(file))) {
            throw new UsageException("--file: " + file + " is a directory.");
        }
        try (InputStream in = file.equals("-") ? terminal.in() : Files.newInputStream(Path.of(file))) {
            return RabbitMqFile.read(in, file.equals("-") ? "standard input" : file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> Map<String, T> byName(CompletableFuture<List<T>> items, Function<T, String> name) {
        return items.join().stream().collect(Collectors.toMap(name, Function.identity()));
    }
}
