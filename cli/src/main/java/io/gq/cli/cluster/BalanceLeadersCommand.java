package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.admin.Admin;
import io.gq.client.admin.BrokerDescription;
import io.gq.client.admin.LeaderBalance;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq-admin balance-leaders}. */
@Command(
        name = "balance-leaders",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Move leadership back to the preferred replicas.",
            "A partition's preferred leader is its first replica. Brokers also do this"
                    + " automatically once that replica has been available for balance.delay."
        })
@CommandHelp(subject = Subject.CLUSTER, examples = "gq-admin balance-leaders")
public final class BalanceLeadersCommand extends AdminCommand {

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public BalanceLeadersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(Admin::balanceLeaders);
            return plan(admin);
        }
        LeaderBalance balance = admin.balanceLeaders();
        JsonObject json = JsonObject.of("moved", balance.moved())
                .with("preferred", balance.preferred())
                .with("left", balance.left());
        done(
                json,
                "moved " + balance.moved() + ", already on the preferred leader " + balance.preferred() + ", not moved "
                        + balance.left());
        return balance.left() == 0 ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    private int plan(Admin admin) {
        Set<Integer> eligible = admin.describeCluster().brokers().stream()
                .filter(broker -> broker.alive() && !broker.diskFull())
                .map(BrokerDescription::node)
                .collect(Collectors.toSet());
        List<String> movable = new ArrayList<>();
        List<String> stuck = new ArrayList<>();
        for (TopicDescription topic : Topics.includingInternal(admin)) {
            for (PartitionDescription partition : topic.partitions()) {
                int preferred = partition.replicas().get(0);
                if (partition.leader() != preferred) {
                    (partition.leader() != 0 && eligible.contains(preferred) ? movable : stuck)
                            .add(topic.name() + "-" + partition.partition());
                }
            }
        }
        int exitCode = planned(new Change("move the leadership of " + Amounts.count(movable.size(), "partition"))
                .withNames("movable partition", movable)
                .withNames("immovable partition", stuck));
        return stuck.isEmpty() ? exitCode : ExitCodes.UNHEALTHY;
    }
}
