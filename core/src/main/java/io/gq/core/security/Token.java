package io.gq.core.security;

/**
 * An API token without its secret.
 *
 * @param expiresMs milliseconds since 1970, or 0 if it never expires
 */
public record Token(String id, String owner, String description, long createdMs, long expiresMs) {

    /** A token's text is this prefix, its id, an underscore and its secret. */
    public static final String PREFIX = "gq_";

    public Token {
        SecurityNames.checkText("description", description, 0, 200);
    }

    public boolean expired(long nowMs) {
        return expiresMs != 0 && nowMs >= expiresMs;
    }

    /** A new token. Its text cannot be retrieved again. */
    public record Issued(Token token, String text) {
        @Override
        public String toString() {
            return token.toString();
        }
    }
}
