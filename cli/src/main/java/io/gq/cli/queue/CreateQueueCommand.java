package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin create-queue}. */
@Command(
        name = "create-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Makes a queue over the records of a topic. Each record is given to one worker at a time, until one of them is done with it;",
            "the topic can be read as before."
        })
public final class CreateQueueCommand extends ClientCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Parameters(paramLabel = "QUEUE", description = "Its name.")
    String name = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Whose records. Default: the topic of the queue's name, which is made if there is none.")
    @Nullable
    String topic;

    @Option(
            names = "--from-beginning",
            description = "With the records that are there. Default: only those written from now on.")
    boolean fromBeginning;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            description = "How long a worker that falls silent keeps a record. Default: 30s.")
    Duration lease = Duration.ZERO;

    @Option(
            names = "--max-attempts",
            paramLabel = "N",
            description = "A record that failed so often goes to the dead letters. Default: 5.")
    int attemptsMax;

    @Option(
            names = "--retry",
            paramLabel = "TIME[,TIME...]",
            split = ",",
            description = {
                "One: how long a record waits after its first failure, twice as long after each further one.",
                "Several: after the first, the second...; the last one repeats. Default: 1s."
            })
    List<Duration> retry = List.of();

    @Option(names = "--retry-max", paramLabel = "TIME", description = "But no longer. Default: 10m.")
    Duration retryMax = Duration.ZERO;

    @Option(
            names = "--hold",
            paramLabel = "TIME",
            description = {
                "Records that are so old and that no worker is done with go to the dead letters, so that they do not fill the disk.",
                "Default: no limit."
            })
    Duration hold = Duration.ZERO;

    @Option(
            names = "--dead-letters",
            paramLabel = "TOPIC",
            description = "Where dead letters go; made if there is none. Default: QUEUE-dead.")
    String deadLetters = "";

    enum Order {
        NONE,
        KEY
    }

    @Option(
            names = "--order",
            paramLabel = "none|key",
            description = {
                "key: records of a key go to workers in their order, one at a time. The topic gets no more partitions then.",
                "Default: none."
            })
    Order order = Order.NONE;

    @Option(names = "--priorities", description = "Records with a higher gq-priority, 0 to 9, go first.")
    boolean priorities;

    @Mixin
    LimitOptions limits = new LimitOptions();

    public CreateQueueCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (topic == null) {
            makeTopic(client, limit);
        }
        reply(client.queues()
                .within(limit)
                .create(new NewQueue(
                        name,
                        topic == null ? name : topic,
                        fromBeginning,
                        lease,
                        attemptsMax,
                        retry.size() == 1 ? retry.get(0) : Duration.ZERO,
                        retryMax,
                        deadLetters,
                        order == Order.KEY,
                        priorities,
                        retry.size() > 1 ? retry : List.of(),
                        hold,
                        false,
                        limits.limits())));
        return ExitCodes.OK;
    }

    private void makeTopic(GqClient client, Duration limit) {
        try {
            var unused = client.admin().within(limit).createTopic(new NewTopic(name, 0, 0, Map.of()));
        } catch (GqException e) {
            if (e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
        }
    }

    private void reply(QueueDescription queue) {
        reply(QueueText.json(queue), QueueText.of(queue));
    }
}
