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

/** {@code gq-admin drain}. */
@Command(
        name = "drain",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Move all replicas off a broker.",
            "The broker also gives up its controller vote, and takes no new replicas until it is"
                    + " undrained. The drain is rejected if it would lose a quorum or lower a replica count.",
            "Waits and prints the progress. Interrupting this command does not stop the drain; undrain" + " does."
        })
@CommandHelp(
        subject = Subject.CLUSTER,
        examples = {"gq-admin drain 3 --dry-run", "gq-admin drain 3 --yes"})
public final class DrainCommand extends PlannedCommand {

    @Parameters(paramLabel = "NODE", description = "Node ID of the broker.")
    int node;

    public DrainCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ScalingPlan plan(Scaling scaling) {
        return scaling.planDrain(node);
    }

    @Override
    ScalingPlan submit(Scaling scaling) {
        return scaling.drain(node);
    }

    @Override
    String question() {
        return "Drain broker " + node + "?";
    }

    @Override
    Optional<String> remaining(ScalingPlan plan, ScalingStatus status) {
        return status.broker(node)
                .filter(broker -> !broker.state().equals("DRAINED"))
                .map(PlannedCommand::drainProgress);
    }

    @Override
    String finished() {
        return "Broker " + node + " is drained.";
    }
}
