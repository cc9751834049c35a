package io.gq.cli.move;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Moves;
import io.gq.core.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin cancel-moves}. */
@Command(
        name = "cancel-moves",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Cancel unfinished replica moves.",
            "Each partition returns to the replicas that it had before its move."
        })
@CommandHelp(
        subject = Subject.CLUSTER,
        examples = {"gq-admin cancel-moves logs --partition 0", "gq-admin cancel-moves --all"})
public final class CancelMovesCommand extends MoveCommand {

    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            split = ",",
            description = "Partition numbers. Default: all of the topic.")
    List<Integer> partitions = new ArrayList<>();

    @Option(names = "--all", description = "Cancel the moves of all topics.")
    boolean all;

    public CancelMovesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    Map<TopicPartition, List<Integer>> change(Moves moves) {
        if (all != topic.isEmpty() || (all && !partitions.isEmpty())) {
            throw new UsageException("Specify either a topic, optionally with --partition, or --all.");
        }
        return all ? moves.cancelAll() : moves.cancel(topic, partitions);
    }

    @Override
    boolean covers(TopicPartition moving) {
        return all
                || (moving.topic().equals(topic) && (partitions.isEmpty() || partitions.contains(moving.partition())));
    }
}
