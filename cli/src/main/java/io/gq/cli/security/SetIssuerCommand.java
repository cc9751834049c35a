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
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.Permission;
import io.gq.core.security.UserClaims;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin set-issuer}. */
@Command(
        name = "set-issuer",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Accept the JWTs of an OpenID Connect provider.",
            "In ACLs, its users are User:ALIAS:SUBJECT, and their roles Role:ALIAS:GROUP. They get the permissions of User:*. Settings that you omit stay as they are."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = "gq-admin set-issuer corp --url https://login.example.com --audience gq --roles-claim groups")
public final class SetIssuerCommand extends SecurityCommand {

    @Parameters(
            paramLabel = "ALIAS",
            description =
                    "The prefix of its users and roles. An alias such as acme.sso confines them to the tenant acme.")
    String alias = "";

    @Mixin
    IssuerOptions options = new IssuerOptions();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public SetIssuerCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        pins().issuer(alias); // the settings that are omitted come from this issuer
        Optional<Issuer> before = security.issuers().list().stream()
                .map(IssuerDescription::issuer)
                .filter(issuer -> issuer.alias().equals(alias))
                .findFirst();
        Issuer issuer = options.applyTo(alias, before, message -> common.remark(terminal, message));
        UserClaims.warning(issuer).ifPresent(warning -> common.remark(terminal, "Warning: " + warning));
        if (dryRun.requested()) {
            return planned(change(security, before, issuer));
        }
        List<String> inherited = before.isEmpty() ? inherited(security, issuer) : List.of();
        if (!inherited.isEmpty()
                || before.filter(present -> !present.equals(issuer)).isPresent()) {
            confirmation.require(terminal, () -> change(security, before, issuer));
        }
        IssuerDescription result = security.issuers().put(issuer);
        done(
                ListIssuersCommand.json(result),
                (before.isPresent() ? "Changed" : "Created") + " issuer " + alias + ". " + keys(result));
        inherited.forEach(acl -> common.remark(terminal, "Its users have this permission: " + acl));
        return ExitCodes.OK;
    }

    private Change change(Security security, Optional<Issuer> before, Issuer issuer) {
        IssuerDescription trial = security.issuers().validatePut(issuer);
        if (before.isEmpty()) {
            return new Change("accept the tokens of " + issuer.url() + " as users " + issuer.qualify("*"))
                    .withNames("existing grant", inherited(security, issuer))
                    .with(keys(trial));
        }
        Change change = new Change("change issuer " + alias);
        var old = ListIssuersCommand.settings(before.get());
        ListIssuersCommand.settings(issuer).forEach((name, value) -> {
            if (!Objects.equals(value, old.get(name))) {
                change.with(
                        name.equals("keys") ? "Its fixed keys change." : name + ": " + old.get(name) + " -> " + value);
            }
        });
        return change.with(before.get().equals(issuer) ? "Nothing changes." : "The clients of its users log in again.")
                .with(keys(trial));
    }

    /** The grants that the users of a new issuer have from the start. */
    private static List<String> inherited(Security security, Issuer issuer) {
        return security.acls(AclFilter.ANY).stream()
                .filter(acl -> acl.permission() == Permission.ALLOW)
                .filter(acl -> acl.principal().equals(Acl.USER + Acl.WILDCARD) || issuer.owns(acl))
                .map(Acl::toString)
                .toList();
    }

    private static String keys(IssuerDescription trial) {
        return trial.problem().isEmpty()
                ? "Signing keys: " + String.join(", ", trial.keyIds()) + "."
                : "Warning: its signing keys cannot be fetched, so logins may fail: " + trial.problem();
    }
}
