package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.Security;
import io.gq.core.ErrorCode;
import io.gq.core.security.Token;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin revoke-token}. */
@Command(
        name = "revoke-token",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Delete an API token and end its sessions."})
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin revoke-token 5f1c9a7e03b2d648"})
public final class RevokeTokenCommand extends SecurityCommand {

    @Parameters(paramLabel = "ID", description = "ID of the token, as shown by list-tokens.")
    String id = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public RevokeTokenCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (id.startsWith(Token.PREFIX)) {
            throw new UsageException("Give only the token's ID, which is the part between its two underscores.");
        }
        if (dryRun.requested()) {
            rehearse(dry -> dry.revokeToken(id));
            return planned(change(security));
        }
        confirmation.require(terminal, () -> change(security));
        security.revokeToken(id);
        done(Map.of("id", id), "Revoked token " + id + ".");
        return ExitCodes.OK;
    }

    private Change change(Security security) {
        Token token = security.tokens().stream()
                .filter(found -> found.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () -> new GqException(ErrorCode.UNKNOWN_TOKEN, "No token that you may revoke has this id."));
        Change change = new Change("revoke token " + id + " of " + token.owner() + " and end its sessions");
        return token.description().isEmpty() ? change : change.with("description: " + token.description());
    }
}
