package io.gq.cli.topic;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin create-topic}. */
@Command(
        name = "create-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Create a topic.", "Waits until all of its partitions accept writes."})
@CommandHelp(subject = Subject.TOPICS, examples = "gq-admin create-topic logs --partitions 3 --config retention_ms=12h")
public final class CreateTopicCommand extends ClientCommand {

    /** For the leaders of hundreds of partitions. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Parameters(
            paramLabel = "NAME",
            description = "Topic name: 1 to 249 letters, digits, dots, underscores and dashes.")
    String name = "";

    @Option(
            names = "--partitions",
            paramLabel = "P",
            description = "Number of partitions. Default: the broker setting topics.partitions.")
    int partitions;

    @Option(
            names = "--replicas",
            paramLabel = "R",
            description = "Replication factor. Default: the broker setting topics.replicas.")
    int replicas;

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = TopicSettings.HELP)
    Map<String, String> config = Map.of();

    @Option(
            names = "--dry-run",
            description = "Validate the request and show the replica placement without creating the topic.")
    boolean dryRun;

    @Option(names = "--if-not-exists", description = "Succeed without changes if the topic already exists.")
    boolean ifNotExists;

    public CreateTopicCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Admin admin = client.admin().within(limit);
        if (partitions < 0 || replicas < 0) {
            throw new UsageException("--partitions: " + partitions + ", --replicas: " + replicas
                    + " (expected: >= 1 each, or 0 for the cluster's default)");
        }
        NewTopic topic = new NewTopic(name, partitions, replicas, config);
        String note = dryRun ? "valid, not created: " : "";
        TopicDescription made;
        try {
            made = dryRun ? admin.validateTopic(topic) : admin.createTopic(topic);
        } catch (GqException e) {
            if (!ifNotExists || e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
            made = admin.topic(name);
            note = "already exists, unchanged: ";
        }
        reply(Shown.json(made), note + Shown.text(made, config.keySet()));
        remarkOnDeadLetters(client.queues().within(limit));
        return ExitCodes.OK;
    }

    /** A queue names its dead-letter topic, and so also writes to one that was created for another purpose. */
    private void remarkOnDeadLetters(Queues queues) {
        try {
            queues.list().stream()
                    .filter(queue -> queue.deadLetterTopic().equals(name))
                    .forEach(queue -> common.remark(
                            terminal, "Queue " + queue.name() + " writes its dead letters to this topic."));
        } catch (GqException e) {
            // The topic is already created, so the command must not fail.
        }
    }
}
