package io.gq.cli.move;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.BrokerDescription;
import io.gq.client.admin.Moves;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    Confirmation confirmation = new Confirmation();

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

    @Override
    Change plan(Admin admin) {
        int present = present(admin);
        long alive = admin.describeCluster().brokers().stream()
                .filter(BrokerDescription::alive)
                .count();
        if (replicas < 1 || replicas > Math.max(present, alive)) {
            throw new GqException(
                    ErrorCode.INVALID_REPLICAS,
                    "replicas: " + replicas + " (expected: 1 to " + Math.max(present, alive) + ")");
        }
        return describe(present);
    }

    @Override
    void confirm(Admin admin) {
        if (replicas > 0 && confirmation.asks(terminal)) {
            pins().topic(topic);
            int present = present(admin);
            if (replicas < present) {
                confirmation.require(terminal, () -> describe(present));
            }
        }
    }

    private int present(Admin admin) {
        return Topics.require(admin, topic).partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .max()
                .orElse(0);
    }

    private Change describe(int present) {
        Change change =
                new Change("change the replication factor of topic " + topic + " from " + present + " to " + replicas);
        return replicas < present
                ? change.with("Each partition loses " + Amounts.count(present - replicas, "replica") + ".")
                : change;
    }
}
