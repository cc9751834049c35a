package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.User;
import io.gq.core.security.UserDescription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("user", user.name());
            json.put("superuser", user.superuser());
            json.put("tenantAdmin", user.tenantAdmin());
            json.put("disabled", user.disabled());
            json.put("mechanisms", mechanisms);
            json.put("certificate", user.certificateLogin());
            json.put("tenant", described.tenant());
            json.put("roles", user.roles());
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
