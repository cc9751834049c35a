package io.gq.cli.route;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-route}. */
@Command(
        name = "delete-route",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete a route.",
            "Records that it has not copied yet are not copied. Its topics are kept. To change its rules, use alter-route instead."
        })
@CommandHelp(
        subject = Subject.ROUTES,
        examples = {"gq-admin delete-route eu"})
public final class DeleteRouteCommand extends AdminCommand {
    @Parameters(paramLabel = "ROUTE", description = "Name of the route.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteRouteCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(dry -> dry.routes().delete(name));
            return planned(change(admin));
        }
        confirmation.require(terminal, () -> {
            pins().route(name);
            return change(admin);
        });
        admin.routes().delete(name);
        done(Map.of("deleted", name), "deleted route " + name);
        return ExitCodes.OK;
    }

    private Change change(Admin admin) {
        Change change = new Change("delete route " + name);
        admin.routes()
                .describe(name)
                .lag()
                .ifPresent(lag -> change.with(Amounts.count(lag, "record") + " not routed yet"));
        return change.with("What stays: its topics.");
    }
}
