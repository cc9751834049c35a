package io.gq.cli.scaling;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.admin.Scaling;
import io.gq.client.admin.ScalingPlan;
import io.gq.client.admin.ScalingStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin rebalance}. */
@Command(
        name = "rebalance",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Even out replicas, leaders and bytes across brokers.",
            "Keeps the replicas of each partition in different racks if possible. Brokers that are down"
                    + " keep their replicas.",
            "Waits and prints the progress. Interrupting this command does not stop the rebalance;" + " --cancel does."
        })
@CommandHelp(
        subject = Subject.CLUSTER,
        examples = {"gq-admin rebalance --dry-run", "gq-admin rebalance --min-replicas 3 --yes"})
public final class RebalanceCommand extends PlannedCommand {

    @Option(
            names = "--min-replicas",
            paramLabel = "N",
            description = "Also raise every partition with fewer than N replicas to N.")
    int replicasMin;

    @Option(names = "--cancel", description = "Start no further moves for the current rebalance.")
    boolean cancel;

    public RebalanceCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (!cancel) {
            return super.run(client, limit);
        }
        if (replicasMin != 0) {
            throw new UsageException("--cancel cannot be combined with --min-replicas.");
        }
        if (dryRun) {
            validate(dry -> dry.scaling().within(limit).cancelRebalance());
            return planned(new Change(
                    client.scaling().within(limit).status().rebalancing()
                            ? "cancel the rebalance"
                            : "change nothing, because no rebalance is active"));
        }
        client.scaling().within(limit).cancelRebalance();
        done(Map.of("state", "cancelled"), "No rebalance is active now. Moves that have started continue.");
        return ExitCodes.OK;
    }

    @Override
    ScalingPlan plan(Scaling scaling) {
        return scaling.planRebalance(replicasMin);
    }

    @Override
    ScalingPlan submit(Scaling scaling) {
        return scaling.rebalance(replicasMin);
    }

    @Override
    String question() {
        return "Rebalance the cluster?";
    }

    @Override
    Optional<String> remaining(ScalingPlan plan, ScalingStatus status) {
        if (!status.rebalancing()) {
            return Optional.empty();
        }
        String brokers = plan.brokers().stream()
                .flatMap(share -> status.broker(share.node()).stream()
                        .map(broker -> "broker " + broker.node() + " has " + broker.replicas() + "/"
                                + share.after().replicas() + (broker.alive() ? "" : " (down)")))
                .collect(Collectors.joining(", "));
        return Optional.of(Amounts.count(status.moves(), "partition") + " moving; " + brokers + " planned replicas.");
    }

    @Override
    String finished() {
        return "The rebalance has ended.";
    }
}
