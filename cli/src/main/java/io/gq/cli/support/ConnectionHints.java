package io.gq.cli.support;

import io.gq.client.Credentials;
import io.gq.client.GqException;
import io.gq.core.BrokerException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the option or variable that resolves a failure to connect. The SDK's own hints cannot, because it knows neither. */
final class ConnectionHints {

    private ConnectionHints() {}

    /** @param credentials those that were sent, if any */
    static Optional<String> of(BrokerException failure, Connection connection, Optional<Credentials> credentials) {
        Optional<String> hint = switch (failure.code()) {
            case UNAUTHENTICATED -> Optional.of(login(failure, connection, credentials));
            case LOGIN_EXPIRED ->
                connection.get(ConnectionSetting.LOGIN_TOKEN_FILE).isEmpty()
                        ? Optional.empty()
                        : Optional.of("write a new token to the file in --login-token-file (GQ_TOKEN_FILE)");
            case UNAUTHORIZED ->
                connection.hasLogin()
                                || !connection.get(ConnectionSetting.TLS_CERT).isEmpty()
                        ? Optional.empty()
                        : Optional.of(specificAdvice(failure) + login(failure, connection, credentials));
            case SOURCE_UNAVAILABLE, SOURCE_REJECTED, SOURCE_INCOMPATIBLE ->
                Optional.empty(); // an import's source has options of its own
            default -> transport(failure);
        };
        return hint.map(text -> connection.profile().isEmpty()
                ? text
                : text + "; this command used profile " + connection.profile() + ", which gq profile alter changes");
    }

    /** A command can know more about a denial than that a login is missing. */
    private static String specificAdvice(BrokerException failure) {
        return failure instanceof GqException known
                        && !known.hint().isEmpty()
                        && !known.hint().equals(known.code().hint())
                ? known.hint() + "; "
                : "";
    }

    private static String login(BrokerException failure, Connection connection, Optional<Credentials> credentials) {
        if (credentials.isEmpty()) {
            return "log in with --login-user and --login-password-file (GQ_USER and GQ_PASSWORD_FILE), or with --login-token-file (GQ_TOKEN)";
        }
        if (credentials.get() instanceof Credentials.Password login) {
            return SecretFile.padding(login.password())
                    .map(padding -> "the password in " + connection.get(ConnectionSetting.LOGIN_PASSWORD_FILE) + " "
                            + padding + ", which counts as part of it; remove it from the file")
                    .orElse(
                            "check the user '" + login.user()
                                    + "' (--login-user or GQ_USER) and its password (--login-password-file or GQ_PASSWORD_FILE)");
        }
        return String.valueOf(failure.getMessage()).contains("only over TLS")
                ? "connect with --tls-ca (GQ_TLS_CA)"
                : "check the token in " + (connection.token().isEmpty() ? "--login-token-file" : "GQ_TOKEN")
                        + ", which may have expired or been revoked; for a JWT, an administrator can run gq-admin check-token";
    }

    private static Optional<String> transport(BrokerException failure) {
        String message = String.valueOf(failure.getMessage());
        if (!message.contains("connect to ")) {
            return Optional.empty();
        }
        if (message.contains("requires TLS")) {
            return Optional.of("if the listener uses TLS, give its CA with --tls-ca FILE (GQ_TLS_CA)");
        }
        if (message.contains("listener is plaintext")) {
            return Optional.of(
                    "omit --tls-ca, --tls-cert and --tls-key, and unset GQ_TLS_CA, GQ_TLS_CERT and GQ_TLS_KEY");
        }
        if (message.contains("does not speak gRPC")) {
            return Optional.of("give the broker's gRPC port, usually 9092, in --bootstrap (GQ_BOOTSTRAP)");
        }
        if (message.contains("certificate is not valid at this time")) {
            return Optional.of("renew the broker's certificate, or correct this machine's clock");
        }
        if (message.contains("No subject alternative") || message.contains("No name matching")) {
            return Optional.of("use a host name from the broker's certificate in --bootstrap (GQ_BOOTSTRAP)");
        }
        if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(CertificateException.class::isInstance)) {
            return Optional.of("--tls-ca (GQ_TLS_CA) must name the CA that signed the broker's certificate");
        }
        if (message.toLowerCase(Locale.ROOT).matches("(?s).*(certificate|unknown_ca|alert).*")) {
            return Optional.of(
                    "the broker requires a client certificate from its CA; give it with --tls-cert and --tls-key (GQ_TLS_CERT and GQ_TLS_KEY)");
        }
        return Optional.of(
                "check that the broker is running, and the addresses in --bootstrap (GQ_BOOTSTRAP) or the profile");
    }
}
