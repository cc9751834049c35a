package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Security;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin alter-user}. */
@Command(
        name = "alter-user",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Change a user's roles and privileges.", "Settings that you omit stay as they are."})
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin alter-user alice --roles analysts,billing", "gq-admin alter-user alice --superuser false"
        })
public final class AlterUserCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Name of the user.")
    String name = "";

    @Option(
            names = "--superuser",
            paramLabel = "true|false",
            arity = "1",
            description = "Whether the user may do everything.")
    @Nullable
    Boolean superuser;

    @Option(
            names = "--tenant-admin",
            paramLabel = "true|false",
            arity = "1",
            description = "Whether the user manages the tenant's users and ACLs.")
    @Nullable
    Boolean tenantAdmin;

    @Option(
            names = "--certificate",
            paramLabel = "true|false",
            arity = "1",
            description = "Whether a client certificate with this common name logs in as the user.")
    @Nullable
    Boolean certificate;

    @Option(
            names = "--roles",
            paramLabel = "ROLE,...",
            description = "Replace the user's roles. An empty value removes them all.")
    @Nullable
    String roles;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public AlterUserCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (superuser == null && tenantAdmin == null && certificate == null && roles == null) {
            throw new UsageException("Give at least one of --superuser, --tenant-admin, --certificate and --roles.");
        }
        List<String> names = roles == null
                ? null
                : Arrays.stream(roles.split(",", -1))
                        .map(String::strip)
                        .filter(role -> !role.isEmpty())
                        .toList();
        UserChange change = new UserChange(superuser, tenantAdmin, null, certificate, names);
        if (dryRun.requested()) {
            rehearse(dry -> dry.alterUser(name, change));
            User after = change.applyTo(Users.find(security, name));
            return planned(new Change("change user " + name)
                    .with("superuser " + after.superuser() + ", tenant-admin " + after.tenantAdmin() + ", certificate "
                            + after.certificateLogin())
                    .withNames("role", after.roles()));
        }
        security.alterUser(name, change);
        done(Map.of("user", name), "Changed user " + name + ".");
        return ExitCodes.OK;
    }
}
