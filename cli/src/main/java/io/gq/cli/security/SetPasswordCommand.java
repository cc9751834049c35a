package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin set-password}. */
@Command(
        name = "set-password",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Replace a user's password.",
            "Sessions that used the old password end. Tokens stay valid. Users may change their own password."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin set-password alice --password-file new.password"})
public final class SetPasswordCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Name of the user.")
    String name = "";

    @Mixin
    NewPassword password = new NewPassword();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public SetPasswordCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        try (SecretOutput output = password.output()) {
            String secret = password.obtain(terminal);
            if (dryRun.requested()) {
                rehearse(dry -> dry.setPassword(name, secret));
                return planned(change());
            }
            confirmation.require(terminal, () -> {
                pins().user(name);
                return change();
            });
            String changed = "Changed the password of " + name + ".";
            if (password.generated()) {
                output.set(secret, terminal, () -> security.setPassword(name, secret));
                output.deliver(terminal, common, Map.of("user", name), "password", secret, changed);
            } else {
                security.setPassword(name, secret);
                done(Map.of("user", name), changed);
            }
            return ExitCodes.OK;
        }
    }

    private Change change() {
        return new Change("replace the password of " + name)
                .with("Sessions that used the old password end. Tokens stay valid.");
    }
}
