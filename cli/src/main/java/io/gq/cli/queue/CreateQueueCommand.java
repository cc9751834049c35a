package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.QueueRange;
import java.time.Duration;
import java.util.function.Function;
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
            "Create a queue.",
            "A queue leases each record of a topic to one worker at a time, until a worker acknowledges it or it becomes a dead letter. Consumers can still read the topic. By default there are no rate or concurrency limits."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {
            "gq-admin create-queue emails --partitions 3 --max-attempts 10",
            "gq-admin create-queue billing --topic orders --order key",
            "gq-admin create-queue reindex --topic orders --from-time 2026-01-01 --to-time 2026-02-01 --rate 500/s",
            "gq-admin create-queue reports --jobs --lease 2m"
        })
public final class CreateQueueCommand extends ClientCommand {

    enum Order {
        NONE,
        KEY
    }

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description =
                    "Existing topic to read. Default: the topic with the queue's name, which is created if necessary.")
    @Nullable
    String topic;

    @Option(
            names = "--partitions",
            paramLabel = "P",
            description = "Create the topic with this many partitions. Default: the cluster default.")
    @Nullable
    Integer partitions;

    @Option(names = "--jobs", description = "Create a job queue, with priorities and with deduplication by job id.")
    boolean jobs;

    @Option(names = "--from-beginning", description = "Also deliver the records that the topic already holds.")
    boolean fromBeginning;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            description = "Start at the first record at or after this time:"
                    + " 2026-01-31T12:00, Unix time in seconds or milliseconds, or -10m.")
    @Nullable
    String fromTime;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Finish before the first record at or after this time, which must not be in the future."
                    + " Without --from-time, start at the beginning.")
    @Nullable
    String toTime;

    @Option(
            names = "--dead-letters",
            paramLabel = "TOPIC",
            description = "Topic for dead letters, created if necessary. Default: QUEUE-dead.")
    String deadLetters = "";

    @Option(
            names = "--order",
            paramLabel = "none|key",
            description = "With key, deliver the records of each key one at a time, in order. Default: none.")
    Order order = Order.NONE;

    @Option(names = "--priorities", description = "Deliver records with a higher gq-priority header (0 to 9) first.")
    boolean priorities;

    @Mixin
    DeliveryOptions delivery = new DeliveryOptions();

    @Mixin
    LimitOptions limits = new LimitOptions();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public CreateQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        String source = topic == null ? name : topic;
        if (jobs && !source.equals(name)) {
            throw new UsageException("A job queue must have the same name as its topic; omit --topic.");
        }
        NewQueue.Builder settings = NewQueue.builder(name)
                .topic(source)
                .jobs(jobs)
                .fromStart(fromBeginning)
                .range(range())
                .deadLetterTopic(deadLetters)
                .byKey(order == Order.KEY)
                .priorities(priorities)
                .limits(limits.limits());
        delivery.addTo(settings);
        if (partitions != null) {
            PartitionCount.check(client, limit, source, partitions);
        }
        // A new topic has no history, so a range over one is a mistake.
        boolean withTopic = (topic == null && fromTime == null && toTime == null) || partitions != null || jobs;
        int count = partitions == null ? 0 : partitions;
        Function<Queues, QueueDescription> create =
                queues -> withTopic ? queues.createWithTopic(settings.build(), count) : queues.create(settings.build());
        if (dryRun.requested()) {
            validate(dry -> {
                var unused = create.apply(dry.queues().within(limit));
            });
            return planned(QueuePlans.creation(client, limit, settings.build(), withTopic ? count : null));
        }
        QueueDescription queue = create.apply(client.queues().within(limit));
        reply(QueueText.json(queue), QueueText.of(queue));
        return ExitCodes.OK;
    }

    private QueueRange range() {
        if (fromBeginning && fromTime != null) {
            throw new UsageException("Use either --from-beginning or --from-time.");
        }
        if (jobs && (fromTime != null || toTime != null)) {
            throw new UsageException(
                    "A job queue cannot have a time range. Replay its topic with --topic and another queue name, without --jobs.");
        }
        try {
            return QueueRange.ofMillis(
                    fromTime == null ? null : Values.time("--from-time", fromTime),
                    toTime == null ? null : Values.time("--to-time", toTime));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
