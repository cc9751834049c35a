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

/** {@code gq-admin resume-route}. */
@Command(
        name = "resume-route",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Continue a paused route where it stopped."})
@CommandHelp(
        subject = Subject.ROUTES,
        examples = {"gq-admin resume-route eu"})
public final class ResumeRouteCommand extends AdminCommand {
    @Parameters(paramLabel = "ROUTE", description = "Name of the route.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public ResumeRouteCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.routes().resume(name));
            return planned(new Change(
                    "resume route " + admin.routes().describe(name).route().name()));
        }
        done(RouteText.json(admin.routes().resume(name)), "resumed route " + name);
        return ExitCodes.OK;
    }
}
