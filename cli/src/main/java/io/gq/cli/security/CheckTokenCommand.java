package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.SecretFile;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Security;
import io.gq.core.security.Acl;
import io.gq.core.security.TokenCheck;
import io.gq.core.security.Tokens;
import java.io.IOException;
import java.time.Instant;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin check-token}. */
@Command(
        name = "check-token",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Show whom a JWT logs in as, or why it is rejected.",
            "Reads the token from standard input, or from a file. Exits with 1 if the cluster rejects it."
        })
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin check-token < alice.jwt")
public final class CheckTokenCommand extends SecurityCommand {

    @Option(names = "--file", paramLabel = "FILE", description = "Read the token from this file.")
    @Nullable
    String file;

    public CheckTokenCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        TokenCheck check = security.issuers().check(token().replaceFirst("(?i)^Bearer +", ""));
        reply(
                JsonObject.of("accepted", check.accepted())
                        .with("user", check.user())
                        .with("roles", check.roles())
                        .with("expires_ms", check.expiresMs())
                        .with("problem", check.problem()),
                check.accepted() ? text(check) : "rejected: " + check.problem() + "\n");
        return check.accepted() ? ExitCodes.OK : ExitCodes.ERROR;
    }

    private String token() {
        if (file != null) {
            return SecretFile.readToken(file);
        }
        if (terminal.answering()) {
            terminal.say("Paste the token, and press Enter and Ctrl-D.");
        }
        try {
            return Tokens.read(terminal.in());
        } catch (IOException e) {
            throw new UsageException("Cannot read a token from standard input: " + e.getMessage() + ".");
        }
    }

    private static String text(TokenCheck check) {
        String roles = check.roles().stream().map(role -> Acl.ROLE + role).collect(Collectors.joining(", "));
        return "principal: " + Acl.USER + check.user() + "\nroles: " + (roles.isEmpty() ? "none" : roles)
                + "\nexpires: " + Instant.ofEpochMilli(check.expiresMs()) + "\n";
    }
}
