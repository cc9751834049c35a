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
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.Quota;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-issuer}. */
@Command(
        name = "delete-issuer",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Stop accepting the JWTs of an identity provider.",
            "Its users' sessions end, and their ACLs and quotas and those of its roles are deleted."
        })
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin delete-issuer corp")
public final class DeleteIssuerCommand extends SecurityCommand {

    @Parameters(paramLabel = "ALIAS", description = "Alias of the issuer.")
    String alias = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteIssuerCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (dryRun.requested()) {
            return planned(change(security));
        }
        confirmation.require(terminal, () -> {
            pins().issuer(alias);
            return change(security);
        });
        security.issuers().delete(alias);
        done(Map.of("deleted", alias), "Deleted issuer " + alias + ".");
        return ExitCodes.OK;
    }

    private Change change(Security security) {
        security.issuers().validateDelete(alias);
        Change change = new Change("delete issuer " + alias + ", and end the sessions of its users");
        security.issuers().list().stream()
                .map(IssuerDescription::issuer)
                .filter(issuer -> issuer.alias().equals(alias))
                .forEach(issuer -> change.withNames(
                                "ACL",
                                security.acls(AclFilter.ANY).stream()
                                        .filter(issuer::owns)
                                        .map(Acl::toString)
                                        .toList())
                        .withNames(
                                "quota",
                                security.quotas().stream()
                                        .map(Quota::entity)
                                        .filter(issuer::owns)
                                        .map(QuotaOptions::describe)
                                        .toList()));
        return change;
    }
}
