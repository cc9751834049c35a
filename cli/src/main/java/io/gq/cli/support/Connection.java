package io.gq.cli.support;

import static io.gq.cli.support.ConnectionSetting.BOOTSTRAP;
import static io.gq.cli.support.ConnectionSetting.LOGIN_PASSWORD_FILE;
import static io.gq.cli.support.ConnectionSetting.LOGIN_TOKEN_FILE;
import static io.gq.cli.support.ConnectionSetting.LOGIN_USER;
import static io.gq.cli.support.ConnectionSetting.TLS_CA;
import static io.gq.cli.support.ConnectionSetting.TLS_CERT;
import static io.gq.cli.support.ConnectionSetting.TLS_KEY;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientTls;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster that a command connects to, and how.
 *
 * @param profile the name of the profile in use, or empty
 * @param token the value of GQ_TOKEN if it is the login, or empty
 */
public record Connection(String profile, Map<ConnectionSetting, String> settings, String token) {

    public Connection {
        settings = Map.copyOf(settings);
    }

    Connection at(String bootstrap) {
        return over(new Profile("", Map.of(BOOTSTRAP, bootstrap)));
    }

    /** Adds what the profile has and this lacks. A login is never assembled from both. */
    Connection over(Profile saved) {
        boolean ownLogin = hasLogin();
        Map<ConnectionSetting, String> merged = new HashMap<>(saved.settings());
        merged.keySet().removeIf(setting -> ownLogin && setting.isLogin());
        merged.putAll(settings);
        return new Connection(saved.name(), merged, token);
    }

    /** Returns the setting's value, or an empty string. */
    public String get(ConnectionSetting setting) {
        return settings.getOrDefault(setting, "");
    }

    boolean hasLogin() {
        return !token.isEmpty()
                || settings.containsKey(LOGIN_USER)
                || settings.containsKey(LOGIN_PASSWORD_FILE)
                || settings.containsKey(LOGIN_TOKEN_FILE);
    }

    public List<BrokerAddress> addresses() {
        return BrokerAddress.parseList(get(BOOTSTRAP));
    }

    /** Fails if a TLS file or the file of a secret is unusable. */
    public GqClient.Builder client() {
        return client(credentials());
    }

    GqClient.Builder client(Optional<Credentials> credentials) {
        GqClient.Builder client = GqClient.builder();
        tls().ifPresent(client::tls);
        credentials.ifPresent(client::credentials);
        return client.bootstrap(addresses());
    }

    private Optional<ClientTls> tls() {
        if (get(TLS_CA).isEmpty() && get(TLS_CERT).isEmpty() && get(TLS_KEY).isEmpty()) {
            return Optional.empty();
        }
        ClientTls tls = new ClientTls(file(TLS_CA), file(TLS_CERT), file(TLS_KEY));
        for (ConnectionSetting setting : List.of(TLS_CA, TLS_CERT, TLS_KEY)) {
            file(setting).ifPresent(file -> requireReadable(setting, file));
        }
        return Optional.of(tls);
    }

    private Optional<Path> file(ConnectionSetting setting) {
        String name = get(setting);
        return name.isEmpty() || !setting.namesFile(name) ? Optional.empty() : Optional.of(Path.of(name));
    }

    private static void requireReadable(ConnectionSetting setting, Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new GqException(
                    ErrorCode.INVALID_CONFIG, setting.option() + ": " + file + " (expected: a readable file)");
        }
    }

    Optional<Credentials> credentials() {
        String tokenFile = get(LOGIN_TOKEN_FILE);
        String user = get(LOGIN_USER);
        try {
            if (!tokenFile.isEmpty()) {
                Credentials first = Credentials.token(SecretFile.readToken(tokenFile));
                // A pipe can be read only once.
                return Optional.of(
                        Files.isRegularFile(Path.of(tokenFile)) ? Credentials.tokenFile(Path.of(tokenFile)) : first);
            }
            if (!token.isEmpty()) {
                return Optional.of(Credentials.token(token.strip()));
            }
            if (user.isEmpty() != get(LOGIN_PASSWORD_FILE).isEmpty()) {
                throw new UsageException(
                        "A login needs both a user (GQ_USER or --login-user) and a password file (GQ_PASSWORD_FILE or --login-password-file).");
            }
            return user.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Credentials.password(user, SecretFile.read("password", get(LOGIN_PASSWORD_FILE))));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Names the cluster for a person, and never includes the token. */
    @Override
    public String toString() {
        return profile.isEmpty() ? get(BOOTSTRAP) : "profile " + profile + " (" + get(BOOTSTRAP) + ")";
    }
}
