package io.gq.cli.support;

import io.gq.client.Credentials;
import io.gq.client.GqClient;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** How a command logs in. No option takes a secret, because other users of the machine can see arguments. */
public final class LoginOptions {

    @Option(
            names = "--login-user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Log in as this user (environment: GQ_USER).")
    String user = "";

    @Option(
            names = "--login-password-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "File with that user's password (environment: GQ_PASSWORD_FILE).")
    String passwordFile = "";

    @Option(
            names = "--login-token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description =
                    "Log in with the token in this file (environment: GQ_TOKEN holds the token itself, and overrides GQ_USER).")
    String tokenFile = "";

    public GqClient.Builder apply(GqClient.Builder client) {
        credentials(System.getenv()).ifPresent(client::credentials);
        return client;
    }

    Optional<Credentials> credentials(Map<String, String> environment) {
        boolean passwordOption = !user.isEmpty() || !passwordFile.isEmpty();
        if (passwordOption && !tokenFile.isEmpty()) {
            throw new UsageException(
                    "Log in either with --login-token-file, or with --login-user and --login-password-file.");
        }
        String token =
                tokenFile.isEmpty() ? environment.getOrDefault("GQ_TOKEN", "") : SecretFile.read("token", tokenFile);
        String name = user.isEmpty() ? environment.getOrDefault("GQ_USER", "") : user;
        String file = passwordFile.isEmpty() ? environment.getOrDefault("GQ_PASSWORD_FILE", "") : passwordFile;
        try {
            if (!passwordOption && !token.isEmpty()) {
                return Optional.of(Credentials.token(token.strip()));
            }
            if (name.isEmpty() != file.isEmpty()) {
                throw new UsageException(
                        "A login needs both a user (GQ_USER or --login-user) and a password file (GQ_PASSWORD_FILE or --login-password-file).");
            }
            return name.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Credentials.password(name, SecretFile.read("password", file)));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
