package io.gq.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.controller.image.SecurityImage;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.service.Origin;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Issues the bearer values that gRPC clients receive for a SCRAM login. A ticket is signed with a key that exists only in this process, so the
 * broker stores nothing per login. It is valid only from the client's address, and while the password is unchanged. Thread-safe.
 */
final class Tickets {

    static final String PREFIX = "gqs:";

    private static final Pattern FORM = Pattern.compile(PREFIX + "([^:]+):(\\d{1,18}):[0-9a-f]{64}");

    private final InstantSource clock;
    private final byte[] key = new byte[ScramMechanism.SCRAM_SHA_256.keyBytes()];

    record Holder(String user, ScramCredential credential) {}

    Tickets(InstantSource clock, RandomGenerator random) {
        this.clock = clock;
        random.nextBytes(key);
    }

    String issue(Holder holder, Origin origin) {
        return text(holder, origin, clock.millis() + Logins.TICKET_LIFETIME.toMillis());
    }

    Optional<Holder> verify(String ticket, Origin origin, SecurityImage image) {
        Matcher form = FORM.matcher(ticket);
        if (!form.matches() || Long.parseLong(form.group(2)) <= clock.millis()) {
            return Optional.empty();
        }
        return image.account(form.group(1)).stream()
                .filter(account -> !account.user().disabled())
                .flatMap(account -> account.credentials().values().stream())
                .map(credential -> new Holder(form.group(1), credential))
                .filter(holder -> MessageDigest.isEqual(
                        text(holder, origin, Long.parseLong(form.group(2))).getBytes(UTF_8), ticket.getBytes(UTF_8)))
                .findFirst();
    }

    private String text(Holder holder, Origin origin, long expiresMs) {
        HexFormat hex = HexFormat.of();
        String claims = PREFIX + holder.user() + ":" + expiresMs + ":";
        String signed = claims + hex.formatHex(holder.credential().storedKey()) + ":" + origin.listener() + ":"
                + origin.address();
        return claims + hex.formatHex(ScramMechanism.SCRAM_SHA_256.hmac(key, signed));
    }
}
