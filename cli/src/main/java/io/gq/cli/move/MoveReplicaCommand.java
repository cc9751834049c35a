package io.gq.cli.move;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Moves;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin move-replica}. */
@Command(
        name = "move-replica",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Move a partition's replica to another broker.",
            "The new replica is copied before the old one is removed, and the partition stays available."
        })
@CommandHelp(subject = Subject.CLUSTER, examples = "gq-admin move-replica logs --partition 0 --from 1 --to 4")
public final class MoveReplicaCommand extends MoveCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Option(names = "--partition", paramLabel = "N", required = true, description = "Partition number.")
    int partition;

    @Option(
            names = "--from",
            paramLabel = "NODE",
            required = true,
            description = "Node ID of the broker that has the replica. It may be down.")
    int from;

    @Option(
            names = "--to",
            paramLabel = "NODE",
            required = true,
            description = "Node ID of the broker that receives it.")
    int to;

    public MoveReplicaCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    Map<TopicPartition, List<Integer>> change(Moves moves) {
        if (partition < 0) {
            throw new UsageException("--partition: " + partition + " (expected: >= 0)");
        }
        return moves.moveReplica(new TopicPartition(topic, partition), from, to);
    }

    @Override
    boolean covers(TopicPartition moving) {
        return moving.equals(new TopicPartition(topic, partition));
    }
}
