package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-tenant}. */
@Command(
        name = "delete-tenant",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Delete a tenant that has no users.", "Its topics remain, without limits."})
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin delete-tenant acme")
public final class DeleteTenantCommand extends SecurityCommand {
    @Parameters(paramLabel = "NAME", description = "Tenant name.")
    String name = "";

    public DeleteTenantCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        security.deleteTenant(name);
        done(Map.of("deleted", name), "deleted tenant " + name);
        return ExitCodes.OK;
    }
}
