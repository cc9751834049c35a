package io.gq.client;

import io.gq.core.security.SecurityNames;

/** A password or token with which a client logs in. For a client certificate, see {@link ClientTls#showing}. */
public sealed interface Credentials {

    /** Logs in with SCRAM, so the password never leaves the client. */
    static Credentials password(String user, String password) {
        return new Password(user, password);
    }

    /** Logs in with an API token, which the client sends only over TLS or loopback. */
    static Credentials token(String token) {
        return new Bearer(token);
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
            if (!token.matches("gq_[0-9a-f]+_[0-9a-f]+")) {
                throw new IllegalArgumentException(
                        "The token must have the form gq_ID_SECRET, as printed by gq-admin create-token.");
            }
        }

        @Override
        public String toString() {
            return "Bearer";
        }
    }
}
