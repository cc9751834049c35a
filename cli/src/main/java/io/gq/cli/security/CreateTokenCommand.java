package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.admin.Security;
import io.gq.core.security.Token;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin create-token}. */
@Command(
        name = "create-token",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Create an API token and print it once.",
            "The token has its owner's permissions, except that it cannot create credentials. Users may create their own tokens."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin create-token alice --expires 30d --description \"billing job\" --token-out alice.token"})
public final class CreateTokenCommand extends SecurityCommand {

    @Parameters(paramLabel = "USER", description = "Owner of the token.")
    String owner = "";

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "Lifetime, such as 12h or 90d. Default: the token never expires.")
    @Nullable
    Duration lifetime;

    @Option(names = "--description", paramLabel = "TEXT", description = "What the token is for.")
    String description = "";

    @Option(
            names = "--token-out",
            paramLabel = "FILE",
            description = "Write the token to this new file, which only you can read, instead of printing it.")
    @Nullable
    Path out;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public CreateTokenCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (lifetime != null && lifetime.isZero()) {
            throw new UsageException("--expires: 0 (expected: > 0)");
        }
        try (SecretOutput output = SecretOutput.open("--token-out", out)) {
            if (dryRun.requested()) {
                rehearse(this::create);
                return planned(new Change("create a token for " + owner
                        + (lifetime == null ? " that never expires" : " that expires in " + Values.text(lifetime))));
            }
            Token.Issued issued = create(security);
            Token token = issued.token();
            output.deliver(
                    terminal,
                    common,
                    Map.of("id", token.id(), "owner", owner, "expiresMs", token.expiresMs()),
                    "token",
                    issued.text(),
                    "Created token " + token.id() + " for " + owner + ".");
            return ExitCodes.OK;
        }
    }

    private Token.Issued create(Security security) {
        return security.createToken(owner, description, lifetime == null ? Duration.ZERO : lifetime);
    }
}
