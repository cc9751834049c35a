package io.gq.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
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
        JsonObject claims = claims(token);
        return number(claims, "exp").map(expiry -> {
            double left = expiry - nowMs / 1000.0;
            Optional<Double> entire = number(claims, "iat").map(issued -> expiry - issued);
            // A new token that has already expired shows that this clock is ahead.
            double seconds = entire.isPresent() && (left > entire.get() || (fresh && left <= 0)) ? entire.get() : left;
            return Duration.ofMillis((long) (Math.max(0, Math.min(seconds, Integer.MAX_VALUE)) * 1000));
        });
    }

    /** Empty for a malformed token, which the broker will reject. */
    private static JsonObject claims(String token) {
        try {
            String json = JwtText.matches(token)
                    ? new String(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]), UTF_8)
                    : "";
            return JsonParser.parseString(json) instanceof JsonObject claims ? claims : new JsonObject();
        } catch (IllegalArgumentException | JsonParseException e) {
            return new JsonObject();
        }
    }

    private static Optional<Double> number(JsonObject claims, String name) {
        return claims.get(name) instanceof JsonPrimitive value && value.isNumber()
                ? Optional.of(value.getAsDouble())
                : Optional.empty();
    }
}
