package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.User;
import io.gq.core.security.UserDescription;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-users}. */
@Command(
        name = "list-users",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"List users with their roles and ways to log in."})
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin list-users"})
public final class ListUsersCommand extends SecurityCommand {

    public ListUsersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        ListOutput out = new ListOutput(terminal, common.json(), "USER", "KIND", "STATE", "LOGIN", "TENANT", "ROLES");
        for (UserDescription described : security.users()) {
            User user = described.user();
            List<String> mechanisms = described.scramIterations().keySet().stream()
                    .sorted()
                    .map(ScramMechanism::saslName)
                    .toList();
            JsonObject json = JsonObject.of("user", user.name())
                    .with("superuser", user.superuser())
                    .with("tenantAdmin", user.tenantAdmin())
                    .with("disabled", user.disabled())
                    .with("mechanisms", mechanisms)
                    .with("certificate", user.certificateLogin())
                    .with("tenant", described.tenant())
                    .with("roles", user.roles());
            String login = (mechanisms.isEmpty() ? "" : "password,") + (user.certificateLogin() ? "certificate," : "")
                    + "token";
            out.add(
                    json,
                    user.name(),
                    user.superuser() ? "superuser" : user.tenantAdmin() ? "tenant-admin" : "user",
                    user.disabled() ? "disabled" : "enabled",
                    login,
                    described.tenant(),
                    String.join(",", user.roles()));
        }
        out.finish();
        return ExitCodes.OK;
    }
}
