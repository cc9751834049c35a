package io.gq.cli.scaling;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Scaling;
import io.gq.client.admin.ScalingPlan;
import io.gq.client.admin.ScalingStatus;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin remove-broker}. */
@Command(
        name = "remove-broker",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Drain a broker and remove it from the cluster.",
            "If the broker is down, its replicas are rebuilt from the other copies. If it is running, it"
                    + " exits once it is removed. Its data directory can never be used again. The removal is"
                    + " rejected if it would lose a quorum or lower a replica count.",
            "Waits and prints the progress. Interrupting this command does not stop the removal; undrain" + " does."
        })
@CommandHelp(
        subject = Subject.CLUSTER,
        examples = {"gq-admin remove-broker 3 --yes"})
public final class RemoveBrokerCommand extends PlannedCommand {

    @Parameters(paramLabel = "NODE", description = "Node ID of the broker.")
    int node;

    public RemoveBrokerCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ScalingPlan plan(Scaling scaling) {
        return scaling.planRemoval(node);
    }

    @Override
    ScalingPlan submit(Scaling scaling) {
        return scaling.remove(node);
    }

    @Override
    String question() {
        return "Remove broker " + node + " permanently?";
    }

    @Override
    Optional<String> remaining(ScalingPlan plan, ScalingStatus status) {
        return status.broker(node).map(PlannedCommand::drainProgress);
    }

    @Override
    String finished() {
        return "Broker " + node + " was removed. Its data directory can be deleted.";
    }
}
