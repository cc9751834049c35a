package io.gq.cli.route;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin pause-route}. */
@Command(
        name = "pause-route",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Stop copying records until the route is resumed.",
            "The source keeps the records that have not been routed, even beyond its retention."
        })
@CommandHelp(
        subject = Subject.ROUTES,
        examples = {"gq-admin pause-route eu"})
public final class PauseRouteCommand extends AdminCommand {
    @Parameters(paramLabel = "ROUTE", description = "Name of the route.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public PauseRouteCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.routes().pause(name));
            return planned(new Change(
                    "pause route " + admin.routes().describe(name).route().name()));
        }
        done(RouteText.json(admin.routes().pause(name)), "paused route " + name);
        return ExitCodes.OK;
    }
}
