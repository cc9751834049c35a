package io.gq.cli.route;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.client.admin.RouteDescription;
import io.gq.client.admin.RouteSample;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin alter-route}. */
@Command(
        name = "alter-route",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Replace the rules of a route.",
            "Specify the complete new rules, including --default and --all-matches. They apply to records that are appended from now on; earlier records keep their rules.",
            RuleOptions.CONDITIONS
        })
@CommandHelp(
        subject = Subject.ROUTES,
        examples = {"gq-admin alter-route eu --rule 'header:region in (eu, uk) -> orders-eu'"})
public final class AlterRouteCommand extends AdminCommand {
    @Parameters(paramLabel = "ROUTE", description = "Name of the route.")
    String name = "";

    @Mixin
    RuleOptions options = new RuleOptions();

    public AlterRouteCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(Admin admin) {
        if (options.dryRun) {
            RouteDescription route = admin.routes().validateAlter(name, options.rules());
            List<RouteSample> samples = admin.routes().preview(route.source(), route.rules(), options.sampleSize());
            reply(RouteText.json(route, samples), RouteText.dryRun(route, samples));
        } else {
            done(RouteText.json(admin.routes().alter(name, options.rules())), "altered route " + name);
        }
        return ExitCodes.OK;
    }
}
