package io.gq.cli.move;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Moves;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin set-replicas}. */
@Command(
        name = "set-replicas",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Change a topic's replication factor.",
            "Brokers are chosen by rack and replica count. A partition needs three replicas to survive the failure of one."
        })
@CommandHelp(subject = Subject.CLUSTER, examples = "gq-admin set-replicas logs 3")
public final class SetReplicasCommand extends MoveCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Parameters(index = "1", paramLabel = "N", description = "Number of replicas of each partition.")
    int replicas;

    public SetReplicasCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    Map<TopicPartition, List<Integer>> change(Moves moves) {
        return moves.setReplicaCount(topic, replicas);
    }

    @Override
    boolean covers(TopicPartition moving) {
        return moving.topic().equals(topic);
    }
}
