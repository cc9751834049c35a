package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerDescription;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-issuers}. */
@Command(
        name = "list-issuers",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List identity providers and their signing keys.",
            "The keys are those of one broker. -o json shows every setting."
        })
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin list-issuers")
public final class ListIssuersCommand extends SecurityCommand {

    public ListIssuersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        List<IssuerDescription> all = security.issuers().list();
        Table table = new Table("ALIAS", "URL", "AUDIENCES", "USER", "ROLES", "KEYS");
        StringBuilder problems = new StringBuilder();
        for (IssuerDescription description : all) {
            Issuer issuer = description.issuer();
            table.row(
                    issuer.alias(),
                    issuer.url(),
                    String.join(",", issuer.audiences()),
                    issuer.userClaim(),
                    issuer.rolesClaim().isEmpty() ? "-" : issuer.rolesClaim(),
                    description.keyIds().size());
            if (!description.problem().isEmpty()) {
                problems.append(
                        "The keys of " + issuer.alias() + " cannot be fetched: " + description.problem() + "\n");
            }
        }
        reply(all.stream().map(ListIssuersCommand::json).toList(), table.text() + problems);
        return ExitCodes.OK;
    }

    static JsonObject settings(Issuer issuer) {
        return JsonObject.of("alias", issuer.alias())
                .with("url", issuer.url())
                .with("audiences", issuer.audiences())
                .with("user_claim", issuer.userClaim())
                .with("roles_claim", issuer.rolesClaim())
                .with("required_claims", issuer.requiredClaims())
                .with("keys_url", issuer.keysUrl())
                .with("keys", issuer.keys())
                .with("max_lifetime_ms", issuer.lifetimeMax().toMillis())
                .with("clock_skew_ms", issuer.clockSkew().toMillis());
    }

    static JsonObject json(IssuerDescription description) {
        return settings(description.issuer())
                .with("key_ids", description.keyIds())
                .with("keys_fetched_ms", description.fetchedMs())
                .with("problem", description.problem());
    }
}
