package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
            "How a queue stands in each partition: records ready to be given out, with workers, waiting for their next attempt, and dead;",
            "those done with since the queue was made; the age of the oldest that is not; and how many records are to come later."
        })
public final class DescribeQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "The queue.")
    String name = "";

    public DescribeQueueCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        QueueDescription queue = client.queues().within(limit).describe(name);
        Table table = new Table("PARTITION", "READY", "LEASED", "WAITING", "DEAD", "DONE", "OLDEST");
        List<Map<String, Object>> partitions = new ArrayList<>();
        client.queues().within(limit).partitionDepths(name).forEach((partition, depth) -> {
            table.row(
                    partition,
                    depth.ready(),
                    depth.leased(),
                    depth.waiting(),
                    depth.dead() + depth.buried(),
                    depth.acknowledged(),
                    depth.oldest().toSeconds() + " s");
            partitions.add(json(partition, depth));
        });
        Map<String, Object> json = QueueText.json(queue);
        json.put("depth", partitions);
        long delayed = client.schedules().within(limit).next(queue.topic(), 1).waiting();
        json.put("delayed", delayed);
        reply(
                json,
                QueueText.of(queue)
                        + table.text()
                        + (delayed == 0 ? "" : delayed + " records of " + queue.topic() + " wait for their time\n"));
        return ExitCodes.OK;
    }

    private static Map<String, Object> json(int partition, QueueDepth depth) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("partition", partition);
        json.putAll(QueueText.json(depth));
        return json;
    }
}
