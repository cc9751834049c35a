package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.client.admin.LeaderBalance;
import picocli.CommandLine.Command;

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

    public BalanceLeadersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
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
}
