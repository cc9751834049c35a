package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Token;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin list-tokens}. */
@Command(
        name = "list-tokens",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"List API tokens without their secrets."})
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin list-tokens", "gq-admin list-tokens alice"})
public final class ListTokensCommand extends SecurityCommand {

    @Parameters(arity = "0..1", paramLabel = "USER", description = "Show only this user's tokens.")
    @Nullable
    String owner;

    public ListTokensCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        ListOutput out = new ListOutput(terminal, common.json(), "ID", "OWNER", "CREATED", "EXPIRES", "DESCRIPTION");
        for (Token token : security.tokens()) {
            if (owner == null || owner.equals(token.owner())) {
                JsonObject json = JsonObject.of("id", token.id())
                        .with("owner", token.owner())
                        .with("createdMs", token.createdMs())
                        .with("expiresMs", token.expiresMs())
                        .with("description", token.description());
                out.add(
                        json,
                        token.id(),
                        token.owner(),
                        Instant.ofEpochSecond(token.createdMs() / 1000),
                        token.expiresMs() == 0 ? "never" : Instant.ofEpochSecond(token.expiresMs() / 1000),
                        token.description());
            }
        }
        out.finish();
        return ExitCodes.OK;
    }
}
