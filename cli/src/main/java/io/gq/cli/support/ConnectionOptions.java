package io.gq.cli.support;

import static io.gq.cli.support.ConnectionSetting.BOOTSTRAP;
import static io.gq.cli.support.ConnectionSetting.LOGIN_PASSWORD_FILE;
import static io.gq.cli.support.ConnectionSetting.LOGIN_TOKEN_FILE;
import static io.gq.cli.support.ConnectionSetting.LOGIN_USER;
import static io.gq.cli.support.ConnectionSetting.TLS_CA;
import static io.gq.cli.support.ConnectionSetting.TLS_CERT;
import static io.gq.cli.support.ConnectionSetting.TLS_KEY;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Selects a cluster and a login from options, variables and profiles. No option takes a secret, because other users can see arguments. */
public final class ConnectionOptions {

    private static final String LOCAL = "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094";

    @Option(
            names = "--profile",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description =
                    "Connect with this saved profile (environment: GQ_PROFILE). Default: the current profile, unless brokers are given.")
    @Nullable
    String profile;

    @Option(
            names = "--bootstrap",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,...",
            description =
                    "Brokers for the initial connection (environment: GQ_BOOTSTRAP). Default: those of the profile, or ports 9092 to 9094 on 127.0.0.1.")
    @Nullable
    String bootstrap;

    @Option(
            names = "--tls-ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE|system",
            description =
                    "Connect with TLS and verify brokers against this CA file (PEM), or against the system trust store (environment: GQ_TLS_CA).")
    @Nullable
    String ca;

    @Option(
            names = "--tls-cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Client certificate for mutual TLS, in PEM format (environment: GQ_TLS_CERT).")
    @Nullable
    String cert;

    @Option(
            names = "--tls-key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Private key of the client certificate, in PKCS#8 PEM format (environment: GQ_TLS_KEY).")
    @Nullable
    String key;

    @Option(
            names = "--login-user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Log in as this user (environment: GQ_USER).")
    @Nullable
    String user;

    @Option(
            names = "--login-password-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "File with that user's password (environment: GQ_PASSWORD_FILE).")
    @Nullable
    String passwordFile;

    @Option(
            names = "--login-token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description =
                    "Log in with the token or JWT in this file, which is read again when it changes (environment: GQ_TOKEN_FILE, or GQ_TOKEN for the token itself; both override GQ_USER).")
    @Nullable
    String tokenFile;

    /** Returns the value of {@code --profile}. */
    public @Nullable String profile() {
        return profile;
    }

    /** Returns the settings that were given as options. An empty TLS option is kept, because it turns off its variable. */
    public Map<ConnectionSetting, String> given() {
        Map<ConnectionSetting, String> given = new EnumMap<>(ConnectionSetting.class);
        given.put(BOOTSTRAP, bootstrap);
        given.put(TLS_CA, ca);
        given.put(TLS_CERT, cert);
        given.put(TLS_KEY, key);
        given.put(LOGIN_USER, user);
        given.put(LOGIN_PASSWORD_FILE, passwordFile);
        given.put(LOGIN_TOKEN_FILE, tokenFile);
        given.entrySet()
                .removeIf(entry -> entry.getValue() == null
                        || (entry.getKey().isLogin() && entry.getValue().isEmpty()));
        return given;
    }

    /** Applies the precedence in docs/reference/cli-conventions.md. A profile's settings are used only together with its brokers. */
    public Connection resolve(Map<String, String> environment) {
        if (profile != null) {
            if (bootstrap != null) {
                throw new UsageException("--profile and --bootstrap both name a cluster. Give only one of them.");
            }
            return withoutProfile(Map.of())
                    .over(ProfileFile.of(environment).read().get(profile));
        }
        Connection own = withoutProfile(environment);
        if (own.settings().containsKey(BOOTSTRAP)) {
            return own;
        }
        Optional<Profile> selected = ProfileFile.of(environment).read().selected(environment);
        return selected.isPresent() ? own.over(selected.get()) : own.at(LOCAL);
    }

    /** Returns the options over the variables. */
    public Connection withoutProfile(Map<String, String> environment) {
        Map<ConnectionSetting, String> settings = new EnumMap<>(ConnectionSetting.class);
        for (ConnectionSetting setting : ConnectionSetting.values()) {
            String value = environment.get(setting.variable());
            if (value != null && (setting == BOOTSTRAP || !value.isEmpty())) {
                settings.put(setting, value);
            }
        }
        Map<ConnectionSetting, String> given = given();
        boolean password = given.containsKey(LOGIN_USER) || given.containsKey(LOGIN_PASSWORD_FILE);
        if (password && given.containsKey(LOGIN_TOKEN_FILE)) {
            throw new UsageException(
                    "Log in either with --login-token-file, or with --login-user and --login-password-file.");
        }
        settings.putAll(given);
        String token = password || given.containsKey(LOGIN_TOKEN_FILE) ? "" : environment.getOrDefault("GQ_TOKEN", "");
        if (password || !token.isEmpty()) {
            settings.remove(LOGIN_TOKEN_FILE);
        }
        if (!token.isEmpty() || settings.containsKey(LOGIN_TOKEN_FILE)) {
            settings.remove(LOGIN_USER);
            settings.remove(LOGIN_PASSWORD_FILE);
        }
        return new Connection("", settings, token);
    }
}
