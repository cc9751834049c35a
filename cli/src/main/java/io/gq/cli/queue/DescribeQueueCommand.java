package io.gq.cli.queue;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import io.gq.core.service.TierState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin describe-queue}. */
@Command(
        name = "describe-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Show a queue's settings and record counts.",
            "WAITING records are in retry backoff, are debounced or wait for a step, and DELAYED records are not yet due. DONE counts acknowledgements since the queue was created. OLDEST is the age of the oldest unacknowledged record. A queue with a time range also shows its progress."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin describe-queue emails"})
public final class DescribeQueueCommand extends ClientCommand {

    private static final Duration STATUS_WAIT = Duration.ofSeconds(3);

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    public DescribeQueueCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        QueueDescription queue = client.queues().within(limit).describe(name);
        Table table = new Table("PARTITION", "READY", "LEASED", "WAITING", "DEAD LETTERS", "DONE", "OLDEST", "DELAYED");
        List<JsonObject> partitions = new ArrayList<>();
        Map<Integer, QueueDepth> depths = client.queues().within(limit).partitionDepths(name);
        depths.forEach((partition, depth) -> {
            table.row(
                    partition,
                    depth.ready(),
                    depth.leased(),
                    depth.waiting(),
                    depth.deadLetters(),
                    depth.acknowledged(),
                    depth.oldest().toSeconds() + " s",
                    depth.delayed());
            partitions.add(json(partition, depth));
        });
        JsonObject json = QueueText.json(queue).with("depth", partitions);
        long delayed = queue.range().to().isPresent() ? 0 : delayed(client, limit, queue);
        json.put("delayed", delayed);
        json.put("finished", depths.values().stream().allMatch(QueueDepth::finished));
        Map<Integer, String> failures = storeFailures(client, queue, depths);
        json.with(
                "store_failures",
                failures.entrySet().stream()
                        .map(failure ->
                                JsonObject.of("partition", failure.getKey()).with("failure", failure.getValue()))
                        .toList());
        reply(
                json,
                QueueText.of(queue)
                        + table.text()
                        + (queue.range().any() ? QueueText.progress(depths.values()) : "")
                        + failures.entrySet().stream()
                                .map(failure -> "partition " + failure.getKey() + ": " + failure.getValue() + "\n")
                                .collect(Collectors.joining())
                        + (delayed == 0
                                ? ""
                                : Amounts.count(delayed, "record") + " of " + queue.topic()
                                        + (delayed == 1 ? " is" : " are") + " delayed or scheduled\n"));
        return ExitCodes.OK;
    }

    /** Returns what fails in the object store for the partitions that deliver nothing. */
    private static Map<Integer, String> storeFailures(
            GqClient client, QueueDescription queue, Map<Integer, QueueDepth> depths) {
        List<Integer> stalled = depths.entrySet().stream()
                .filter(depth ->
                        depth.getValue().ready() > 0 && depth.getValue().leased() == 0)
                .map(Map.Entry::getKey)
                .toList();
        Map<Integer, String> failures = new TreeMap<>();
        try {
            if (!stalled.isEmpty()) {
                for (ReplicaDescription replica : client.admin()
                        .within(STATUS_WAIT)
                        .describeTopic(queue.topic(), stalled)
                        .replicas()) {
                    TierState tier = replica.tier();
                    if (tier != null
                            && replica.role().equals("LEADER")
                            && !tier.failure().isEmpty()) {
                        failures.put(replica.partition(), tier.failure());
                    }
                }
            }
        } catch (GqException e) {
            // The counts are still worth showing, for example to a caller who may not describe the topic.
        }
        return failures;
    }

    /** Schedules are counted only for a caller who may read the topic. */
    private static long delayed(GqClient client, Duration limit, QueueDescription queue) {
        try {
            return client.schedules().within(limit).next(queue.topic(), 1).waiting();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return client.queues().within(limit).depth(queue.name()).delayed();
        }
    }

    private static JsonObject json(int partition, QueueDepth depth) {
        JsonObject json = JsonObject.of("partition", partition);
        json.putAll(QueueText.json(depth));
        return json;
    }
}
