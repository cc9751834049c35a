package io.gq.cli.route;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.client.admin.RouteDescription;
import io.gq.client.admin.RouteStatus;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-routes}. */
@Command(
        name = "list-routes",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"List routes with their state and lag."})
@CommandHelp(
        subject = Subject.ROUTES,
        examples = {"gq-admin list-routes"})
public final class ListRoutesCommand extends AdminCommand {
    public ListRoutesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        List<RouteStatus> routes = admin.routes().list();
        Table table = new Table("ROUTE", "SOURCE", "TARGETS", "STATE", "LAG");
        for (RouteStatus status : routes) {
            RouteDescription route = status.route();
            table.row(
                    route.name(),
                    route.source(),
                    String.join(",", route.rules().targets()),
                    RouteText.state(status),
                    RouteText.lag(status));
        }
        reply(routes.stream().map(RouteText::json).toList(), table.text());
        return ExitCodes.OK;
    }
}
