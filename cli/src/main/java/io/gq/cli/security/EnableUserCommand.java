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

/** {@code gq-admin enable-user}. */
@Command(
        name = "enable-user",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Let a disabled user log in again."})
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin enable-user alice"})
public final class EnableUserCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Name of the user.")
    String name = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public EnableUserCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (dryRun.requested()) {
            rehearse(dry -> dry.alterUser(name, UserChange.disable(false)));
            return planned(new Change("enable user " + name));
        }
        security.alterUser(name, UserChange.disable(false));
        done(Map.of("user", name, "disabled", false), "Enabled user " + name + ".");
        return ExitCodes.OK;
    }
}
