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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin create-user}. */
@Command(
        name = "create-user",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Create a user.",
            "Without --password-file, --no-password or --certificate, it generates a password and prints it once, or writes it to --password-out. A new user may do nothing until you grant permissions."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {
            "gq-admin create-user alice --password-out alice.password",
            "gq-admin create-user ops --superuser --password-file ops.password"
        })
public final class CreateUserCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Name of the user.")
    String name = "";

    @Mixin
    NewPassword password = new NewPassword();

    @Option(names = "--no-password", description = "Create the user without a password, for logins with tokens.")
    boolean noPassword;

    @Option(names = "--certificate", description = "Let a client certificate with this common name log in as the user.")
    boolean certificate;

    @Option(names = "--superuser", description = "Allow the user everything, regardless of ACLs.")
    boolean superuser;

    @Option(
            names = "--tenant-admin",
            description = "Let the user manage the users and ACLs of the tenant whose prefix the name has.")
    boolean tenantAdmin;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            split = ",",
            description = "Apply the ACLs of this role to the user. Repeatable.")
    List<String> roles = new ArrayList<>();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public CreateUserCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (noPassword && !password.generated()) {
            throw new UsageException("--no-password and --password-file exclude each other.");
        }
        User user = new User(name, superuser, tenantAdmin, false, certificate, roles);
        boolean hasPassword = !password.generated() || !(noPassword || certificate);
        if (!hasPassword && password.out != null) {
            throw new UsageException(
                    "--password-out cannot be combined with --no-password or --certificate, which generate no password.");
        }
        try (SecretOutput output = password.output()) {
            String secret = hasPassword ? password.obtain(terminal) : "";
            Consumer<Security> create = hasPassword ? api -> api.createUser(user, secret) : api -> api.createUser(user);
            if (dryRun.requested()) {
                rehearse(create);
                return planned(
                        new Change("create " + (superuser ? "superuser " : "user ") + name).withNames("role", roles));
            }
            String created = "Created user " + name + ".";
            if (hasPassword && password.generated()) {
                output.set(secret, terminal, () -> create.accept(security));
                output.deliver(terminal, common, Map.of("user", name), "password", secret, created);
            } else {
                create.accept(security);
                done(Map.of("user", name), created);
            }
            return ExitCodes.OK;
        }
    }
}
