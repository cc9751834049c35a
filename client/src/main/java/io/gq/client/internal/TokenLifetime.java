package io.gq.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.security.JwtText;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/** Estimates how long a token remains valid, although this machine's clock may differ from the provider's. */
final class TokenLifetime {

    private TokenLifetime() {}

    /**
     * Empty if the token does not state its expiry.
     *
     * @param fresh whether the source has just replaced its previous token with this one
     */
    static Optional<Duration> remaining(String token, long nowMs, boolean fresh) {
        JsonFields claims = claims(token);
        return claims.number("exp").map(expiry -> {
            double left = expiry - nowMs / 1000.0;
            Optional<Double> entire = claims.number("iat").map(issued -> expiry - issued);
            // A new token that has already expired shows that this clock is ahead.
            double seconds = entire.isPresent() && (left > entire.get() || (fresh && left <= 0)) ? entire.get() : left;
            return Duration.ofMillis((long) (Math.max(0, Math.min(seconds, Integer.MAX_VALUE)) * 1000));
        });
    }

    private static JsonFields claims(String token) {
        try {
            return JsonFields.parse(
                    JwtText.matches(token)
                            ? new String(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]), UTF_8)
                            : "");
        } catch (IllegalArgumentException e) {
            return JsonFields.parse(""); // the broker will reject it
        }
    }
}
