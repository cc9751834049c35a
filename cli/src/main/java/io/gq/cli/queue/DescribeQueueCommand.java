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
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin describe-queue}. */
@Command(
        name = "describe-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Show a queue's settings and record counts.",
            "WAITING records are in retry backoff, and DELAYED records are not yet due. DONE counts acknowledgements since the queue was created. OLDEST is the age of the oldest unacknowledged record. A queue with a time range also shows its progress."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {"gq-admin describe-queue emails"})
public final class DescribeQueueCommand extends ClientCommand {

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
        reply(
                json,
                QueueText.of(queue)
                        + table.text()
                        + (queue.range().any() ? QueueText.progress(depths.values()) : "")
                        + (delayed == 0
                                ? ""
                                : Amounts.count(delayed, "record") + " of " + queue.topic()
                                        + (delayed == 1 ? " is" : " are") + " delayed or scheduled\n"));
        return ExitCodes.OK;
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
