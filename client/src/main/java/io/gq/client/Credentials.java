package io.gq.client;

import io.gq.core.security.SecurityNames;
import io.gq.core.security.Tokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/** A password or token with which a client logs in. For a client certificate, see {@link ClientTls#showing}. */
public sealed interface Credentials {

    /** Logs in with SCRAM, so the password never leaves the client. */
    static Credentials password(String user, String password) {
        return new Password(user, password);
    }

    /** Logs in with an API token or a JWT, which the client sends only over TLS or loopback. For tokens that expire, see {@link #bearer}. */
    static Credentials token(String token) {
        return new Bearer(token);
    }

    /**
     * Logs in with tokens that expire, such as those of a {@link ClientCredentialsGrant}. The client calls the source on a thread of its own,
     * at first use and after 70 to 85 percent of each JWT's remaining lifetime, and renews its connections without interrupting their calls.
     *
     * <p>If the source throws, the client retries it and keeps the previous token. Once that has expired, calls retry until their timeouts,
     * unless the source threw a {@link GqException} that is not retriable. The source needs a timeout of its own, because it is not called
     * again until it has returned.
     */
    static Credentials bearer(Supplier<String> source) {
        return new Renewed(source, Duration.ofDays(366));
    }

    /** Logs in with the token in a file that is rewritten before the token expires, as Kubernetes does. It is read at least every 5 seconds. */
    static Credentials tokenFile(Path file) {
        return new Renewed(new TokenFile(file), Duration.ofSeconds(5));
    }

    /** See {@link #password}. */
    record Password(String user, String password) implements Credentials {
        public Password {
            if (!SecurityNames.isUser(user)) {
                throw new IllegalArgumentException("A user name consists of 1 to 128 characters of [A-Za-z0-9._@-].");
            }
            if (password.isEmpty()) {
                throw new IllegalArgumentException("The password is empty.");
            }
        }

        @Override
        public String toString() {
            return "Password[user=" + user + "]";
        }
    }

    /** See {@link #token}. */
    record Bearer(String token) implements Credentials {
        public Bearer {
            Tokens.check(token);
        }

        @Override
        public String toString() {
            return "Bearer";
        }
    }

    /**
     * See {@link #bearer}.
     *
     * @param intervalMax the longest time between two calls of the source
     */
    record Renewed(Supplier<String> source, Duration intervalMax) implements Credentials {}
}
