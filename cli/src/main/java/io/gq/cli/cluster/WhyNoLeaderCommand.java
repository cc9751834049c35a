package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.admin.TopicDetails;
import io.gq.core.ErrorCode;
import io.gq.core.service.LeaderDiagnosis;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin why-no-leader}. */
@Command(
        name = "why-no-leader",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Explain why a partition has no leader.",
            "Shows the status of each replica, the cause and what to do."
                    + " Waits up to ten seconds for an unresponsive broker."
        })
@CommandHelp(subject = Subject.RECOVERY, examples = "gq-admin why-no-leader logs 0")
public final class WhyNoLeaderCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Parameters(index = "1", paramLabel = "PARTITION", description = "Partition number.")
    int partition;

    public WhyNoLeaderCommand(Terminal terminal) {
        super(terminal, Topics.REPLICAS_TIMEOUT);
    }

    @Override
    protected int run(Admin admin) {
        TopicDetails details = admin.describeTopic(topic, List.of(partition));
        PartitionDescription wanted = details.topic().partitions().stream()
                .filter(p -> p.partition() == partition)
                .findFirst()
                .orElseThrow(() -> new GqException(
                        ErrorCode.UNKNOWN_PARTITION,
                        "partition: " + partition + " (expected: 0 to "
                                + (details.topic().partitions().size() - 1) + ")"));
        List<ReplicaDescription> replicas = details.replicas().stream()
                .filter(replica -> replica.partition() == partition)
                .toList();
        LeaderDiagnosis diagnosis = ClusterText.diagnose(topic, wanted, replicas);
        reply(json(wanted, replicas, diagnosis), text(replicas, diagnosis));
        return diagnosis.healthy() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    private JsonObject json(PartitionDescription wanted, List<ReplicaDescription> replicas, LeaderDiagnosis diagnosis) {
        return JsonObject.of("topic", topic)
                .with("partition", partition)
                .with("leader", wanted.leader())
                .with("healthy", diagnosis.healthy())
                .with("why", diagnosis.sentence())
                .with(
                        "replicas",
                        replicas.stream().map(WhyNoLeaderCommand::json).toList());
    }

    private static JsonObject json(ReplicaDescription replica) {
        return JsonObject.of("node", replica.node())
                .with("reachable", replica.reachable())
                .with("role", replica.role())
                .with("follows", replica.follows())
                .with("term", replica.term())
                .with("last_index", replica.lastIndex())
                .with("commit_index", replica.commitIndex())
                .with("voted_for", replica.votedFor())
                .with("disk", disk(replica))
                .with("disk_free_bytes", replica.diskFreeBytes())
                .with("error", replica.error());
    }

    private static String text(List<ReplicaDescription> replicas, LeaderDiagnosis diagnosis) {
        Table table = new Table(
                "NODE", "REACHABLE", "ROLE", "FOLLOWS", "TERM", "LAST INDEX", "COMMIT", "VOTED FOR", "DISK", "ERROR");
        for (ReplicaDescription replica : replicas) {
            table.row(
                    replica.node(),
                    replica.reachable() ? "yes" : "no",
                    replica.role(),
                    node(replica.follows()),
                    replica.reachable() ? replica.term() : "-",
                    replica.reachable() ? replica.lastIndex() : "-",
                    replica.reachable() ? replica.commitIndex() : "-",
                    node(replica.votedFor()),
                    disk(replica),
                    replica.error());
        }
        return table.text() + "\n" + diagnosis.sentence() + "\n";
    }

    private static String node(int node) {
        return node == 0 ? "-" : Integer.toString(node);
    }

    private static String disk(ReplicaDescription replica) {
        if (!replica.error().isEmpty()) {
            return "?";
        }
        return replica.diskFull() ? "FULL" : "ok";
    }
}
