package io.gq.cli.scaling;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Scaling;
import io.gq.client.admin.ScalingStatus;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin undrain}. */
@Command(
        name = "undrain",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Let a drained or draining broker take replicas again.",
            "Also stops a removal that has not finished. Moves that have started continue, and replicas"
                    + " return only with a rebalance."
        })
@CommandHelp(
        subject = Subject.CLUSTER,
        examples = {"gq-admin undrain 3"})
public final class UndrainCommand extends ClientCommand {

    @Parameters(paramLabel = "NODE", description = "Node ID of the broker.")
    int node;

    @Option(names = "--yes", description = "Accepted for symmetry with drain; this command asks no question.")
    boolean yes;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public UndrainCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Scaling scaling = client.scaling().within(limit);
        if (dryRun.requested()) {
            validate(dry -> dry.scaling().within(limit).undrain(node));
            ScalingStatus.Member broker = scaling.status()
                    .broker(node)
                    .orElseThrow(() ->
                            new GqException(ErrorCode.SCALING_REJECTED, "Broker " + node + " is not in the cluster."));
            return planned(new Change("let broker " + node + " take replicas")
                    .with("It is " + broker.state().toLowerCase(Locale.ROOT) + " now."));
        }
        scaling.undrain(node);
        done(
                Map.of("node", node),
                "Broker " + node + " takes replicas again. Run gq-admin rebalance to move some to it.");
        return ExitCodes.OK;
    }
}
