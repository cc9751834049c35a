package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Quota;
import io.gq.core.security.Token;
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

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public DeleteUserCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (dryRun.requested()) {
            rehearse(dry -> dry.deleteUser(name));
            return planned(change(security));
        }
        confirmation.require(terminal, () -> {
            pins().user(name);
            return change(security);
        });

        security.deleteUser(name);
        done(Map.of("user", name), "Deleted user " + name + ".");
        return ExitCodes.OK;
    }

    private Change change(Security security) {
        Change change =
                new Change("delete " + (Users.find(security, name).superuser() ? "superuser " : "user ") + name);
        AclFilter own = new AclFilter(null, null, null, Acl.USER + name, null, null, null);
        return change.lookUp(
                        "The tokens",
                        () -> change.withNames(
                                "token",
                                security.tokens().stream()
                                        .filter(token -> token.owner().equals(name))
                                        .map(Token::id)
                                        .toList()))
                .lookUp(
                        "The ACLs",
                        () -> change.withNames(
                                "ACL",
                                security.acls(own).stream()
                                        .map(AclOptions::summary)
                                        .toList()))
                .lookUp(
                        "The quotas",
                        () -> change.withNames(
                                "quota",
                                security.quotas().stream()
                                        .map(Quota::entity)
                                        .filter(entity -> name.equals(entity.user()))
                                        .map(QuotaOptions::describe)
                                        .toList()));
    }
}
