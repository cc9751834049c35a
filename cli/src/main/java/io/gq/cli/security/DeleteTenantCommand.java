package io.gq.cli.security;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqException;
import io.gq.client.admin.Security;
import io.gq.core.ErrorCode;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Tenant;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteTenantCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (dryRun.requested()) {
            rehearse(dry -> dry.deleteTenant(name));
            return planned(change(security));
        }
        confirmation.require(terminal, () -> {
            pins().tenant(name);
            return change(security);
        });
        security.deleteTenant(name);
        done(Map.of("deleted", name), "deleted tenant " + name);
        return ExitCodes.OK;
    }

    private Change change(Security security) {
        Map.Entry<Tenant, TenantUsage> tenant = security.tenantUsage().entrySet().stream()
                .filter(found -> found.getKey().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new GqException(ErrorCode.UNKNOWN_TENANT, "Tenant '" + name + "' does not exist."));
        return new Change("delete tenant " + name)
                .with("What stays: its " + Amounts.count(tenant.getValue().topics(), "topic") + ", without limits.");
    }
}
