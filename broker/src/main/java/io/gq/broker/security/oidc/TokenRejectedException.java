package io.gq.broker.security.oidc;

/** A JWT is not accepted. The message is meant for administrators and the audit log, and never contains the token. */
public final class TokenRejectedException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int QUOTED_MAX = 200;

    /** What the client can do. */
    public enum Kind {
        /** Nothing. */
        INVALID,
        /** Obtain a newer token. */
        OUTDATED,
        /** Retry, once the broker has fetched the issuer's keys. */
        UNDECIDED
    }

    private final Kind kind;

    TokenRejectedException(Kind kind, String reason) {
        super(reason, null, false, false);
        this.kind = kind;
    }

    static TokenRejectedException invalid(String reason) {
        return new TokenRejectedException(Kind.INVALID, reason);
    }

    /** Shortens a value that the sender of a token has chosen, and makes it safe for a log line or a terminal. */
    static String quote(Object value) {
        String text = value.toString().replaceAll("[\\p{Cc}\\p{Cf}]", "?");
        return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
    }

    public Kind kind() {
        return kind;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
