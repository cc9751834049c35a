package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.UserChange;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin disable-user}. */
@Command(
        name = "disable-user",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Block a user's logins and end that user's sessions.",
            "The password, tokens and ACLs are kept for enable-user."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin disable-user alice"})
public final class DisableUserCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Name of the user.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public DisableUserCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (dryRun.requested()) {
            rehearse(dry -> dry.alterUser(name, UserChange.disable(true)));
            return planned(new Change("disable user " + name));
        }
        security.alterUser(name, UserChange.disable(true));
        done(Map.of("user", name, "disabled", true), "Disabled user " + name + ".");
        return ExitCodes.OK;
    }
}
