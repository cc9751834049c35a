package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-user}. */
@Command(
        name = "delete-user",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete a user with all tokens, ACLs and quotas.",
            "A client certificate needs no user, so it can still connect and use the ACLs of User:*. To block one, disable its user instead."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin delete-user alice"})
public final class DeleteUserCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Name of the user.")
    String name = "";

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteUserCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        confirmation.require(terminal, "Delete user " + name + " with all tokens, ACLs and quotas?");
        security.deleteUser(name);
        done(Map.of("user", name), "Deleted user " + name + ".");
        return ExitCodes.OK;
    }
}
