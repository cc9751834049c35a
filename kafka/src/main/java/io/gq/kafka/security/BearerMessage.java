package io.gq.kafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;

/**
 * The client's message in SASL OAUTHBEARER (RFC 7628). Its extensions are ignored.
 *
 * @param authorizationId the user that the client wants to act as, or empty
 */
record BearerMessage(String authorizationId, String token) {

    private static final Pattern HEADER = Pattern.compile("[ny],(?:a=([^,]*))?,");
    private static final Pattern AUTH = Pattern.compile("auth=(?i:Bearer) +(\\S+) *");

    static BearerMessage parse(byte[] message) {
        String[] fields = new String(message, UTF_8).split("\u0001", -1);
        Matcher header = HEADER.matcher(fields[0]);
        if (header.matches()) {
            String id = header.group(1) == null
                    ? ""
                    : header.group(1).replace("=2C", ",").replace("=3D", "=");
            for (String field : fields) {
                Matcher auth = AUTH.matcher(field);
                if (auth.matches()) {
                    return new BearerMessage(id, auth.group(1));
                }
            }
        }
        throw Errors.SASL_AUTHENTICATION_FAILED.exception(
                "An OAUTHBEARER message must have a header and auth=Bearer with a token.");
    }

    /** A client knows its user's name without the issuer's alias. */
    boolean permits(String user) {
        return authorizationId.isEmpty()
                || authorizationId.equals(user)
                || authorizationId.equals(user.substring(user.indexOf(':') + 1));
    }

    @Override
    public String toString() {
        return "BearerMessage";
    }
}
