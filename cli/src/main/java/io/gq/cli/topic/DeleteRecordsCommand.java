package io.gq.cli.topic;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Deletions;
import io.gq.client.consumer.Consumer;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-records}. */
@Command(
        name = "delete-records",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete a topic's oldest records, or empty it.",
            "Offsets are not reused. Nothing is deleted if a queue, route, open transaction, delayed record or half message needs one of the records. Dead letters, and records that a consumer group has not read, are not protected."
        })
@CommandHelp(
        subject = Subject.TOPICS,
        examples = {
            "gq-admin delete-records logs --all",
            "gq-admin delete-records logs --before=-7d --dry-run",
            "gq-admin delete-records logs --partition 0 --before-offset 1000"
        })
public final class DeleteRecordsCommand extends ClientCommand {

    private static final Duration QUEUES_WAIT = Duration.ofSeconds(5);

    @Parameters(paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Option(names = "--all", description = "Delete every record that the topic has now.")
    boolean all;

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description = "Delete up to the first record of this time or later, such as -7d or 2026-01-31T12:00:00Z.")
    @Nullable
    String before;

    @Option(
            names = "--before-offset",
            paramLabel = "OFFSET",
            description = "Delete the records below this offset. Needs --partition.")
    @Nullable
    Long beforeOffset;

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition.")
    @Nullable
    Integer partition;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteRecordsCommand(Terminal terminal) {
        super(terminal, Duration.ofSeconds(30));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (Stream.of(all, before != null, beforeOffset != null)
                        .filter(given -> given)
                        .count()
                != 1) {
            throw new UsageException("Specify one of --all, --before and --before-offset.");
        }
        if (beforeOffset != null && partition == null) {
            throw new UsageException("--before-offset needs --partition, because each partition has its own offsets.");
        }
        Deletions deletions = client.admin().within(limit).deletions();
        List<Deletions.Plan> plans = new ArrayList<>();
        ends(client, limit).forEach((name, end) -> plans.add(deletions.plan(name, end)));
        long total = plans.stream()
                .mapToLong(plan -> plan.endOffset() - plan.startOffset())
                .sum();
        String amount = Amounts.count(total, "offset") + " of topic " + topic;
        if (dryRun.requested()) {
            reply(
                    json(plans, total),
                    table(plans) + "\nThis would delete " + amount + "." + deadLetters(client, limit)
                            + " Nothing was changed.\n");
            return ExitCodes.OK;
        }
        if (total > 0 && confirmation.asks(terminal)) {
            confirmation.require(
                    terminal, "This deletes " + amount + " and cannot be undone." + deadLetters(client, limit));
        }
        delete(deletions, plans);
        done(json(plans, total), "deleted " + amount);
        return ExitCodes.OK;
    }

    /** Unlike waiting records, dead letters are not protected by their queue. Only this warning needs the controller. */
    private String deadLetters(GqClient client, Duration limit) {
        try {
            return client.queues().within(Collections.min(List.of(limit, QUEUES_WAIT))).list().stream()
                    .filter(queue -> queue.deadLetterTopic().equals(topic))
                    .map(queue -> " The deleted dead letters of queue " + queue.name() + " can no longer be redriven.")
                    .collect(Collectors.joining());
        } catch (GqException e) {
            if (!e.code().retriable()) {
                throw e;
            }
            return " The queues could not be read, so the topic may hold dead letters that could still be redriven.";
        }
    }

    /** Returns the first offset to keep in each partition, or empty to keep none. */
    private Map<TopicPartition, OptionalLong> ends(GqClient client, Duration limit) {
        List<TopicPartition> partitions = partition != null
                ? List.of(new TopicPartition(topic, partition))
                : client.admin().within(limit).topic(topic).partitions().stream()
                        .map(each -> new TopicPartition(topic, each.partition()))
                        .toList();
        Map<TopicPartition, OptionalLong> ends = new TreeMap<>();
        if (before == null) {
            partitions.forEach(name ->
                    ends.put(name, beforeOffset == null ? OptionalLong.empty() : OptionalLong.of(beforeOffset)));
            return ends;
        }
        long timeMs = Values.time("--before", before);
        try (Consumer consumer = client.consumer().build()) {
            // The ends are read first, so that a record that arrives meanwhile is kept.
            Map<TopicPartition, Long> last = consumer.endOffsets(partitions);
            var found = consumer.offsetsForTimes(
                    partitions.stream().collect(Collectors.toMap(name -> name, name -> timeMs)));
            last.forEach((name, end) ->
                    ends.put(name, OptionalLong.of(Math.min(end, found.get(name).offset()))));
        }
        return ends;
    }

    private void delete(Deletions deletions, List<Deletions.Plan> plans) {
        for (int i = 0; i < plans.size(); i++) {
            try {
                deletions.delete(plans.get(i));
            } catch (GqException e) {
                if (i > 0) {
                    terminal.say("The records of the partitions below "
                            + plans.get(i).partition().partition() + " were deleted before the failure.");
                }
                throw e;
            }
        }
    }

    private static String table(List<Deletions.Plan> plans) {
        Table table = new Table("PARTITION", "START", "NEW START", "OFFSETS");
        plans.forEach(plan -> table.row(
                plan.partition().partition(),
                plan.startOffset(),
                plan.endOffset(),
                plan.endOffset() - plan.startOffset()));
        return table.text();
    }

    private JsonObject json(List<Deletions.Plan> plans, long total) {
        return JsonObject.of("topic", topic)
                .with("dry_run", dryRun.requested())
                .with("offsets", total)
                .with(
                        "partitions",
                        plans.stream()
                                .map(plan -> JsonObject.of(
                                                "partition", plan.partition().partition())
                                        .with("start_offset", plan.startOffset())
                                        .with("end_offset", plan.endOffset()))
                                .toList());
    }
}
