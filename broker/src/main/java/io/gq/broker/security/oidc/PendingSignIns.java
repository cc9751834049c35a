package io.gq.broker.security.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SignInException;
import io.gq.core.security.SignInException.Reason;
import io.gq.core.security.SignInService;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Base64;
import java.util.random.RandomGenerator;

/**
 * The sign-ins whose browsers are at the provider. Anyone can start one, so none is stored: the browser keeps a deadline and a random
 * seed, from which a key of this process derives the flow's secrets. An altered cookie therefore no longer matches its state. Thread-safe.
 */
final class PendingSignIns {

    /** Lets every broker recognize the console's ID tokens, whatever its own settings. */
    static final String NONCE_PREFIX = "gq-console.";

    private static final int SECRET_BYTES = 32;

    record Pending(String cookie, String state, String nonce, String codeVerifier) {}

    private final InstantSource clock;
    private final RandomGenerator random;
    private final byte[] key;

    PendingSignIns(InstantSource clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
        this.key = secret();
    }

    Pending start() {
        return of(clock.instant().plus(SignInService.TIMEOUT).toEpochMilli() + "." + encode(secret()));
    }

    /** @throws SignInException unless this process recently gave the state to the browser with this cookie */
    Pending resume(String cookie, String state) {
        if (cookie.isEmpty()) {
            throw new SignInException(Reason.EXPIRED, "the browser sent no cookie of a pending sign-in");
        }
        Pending pending = of(cookie);
        if (!MessageDigest.isEqual(pending.state().getBytes(UTF_8), state.getBytes(UTF_8))) {
            throw new SignInException(
                    Reason.EXPIRED, "the state does not match the browser's cookie, or the broker has restarted");
        }
        if (clock.millis() >= Long.parseLong(cookie.substring(0, cookie.indexOf('.')))) {
            throw new SignInException(
                    Reason.EXPIRED, "the sign-in took longer than " + SignInService.TIMEOUT.toMinutes() + " minutes");
        }
        return pending;
    }

    private Pending of(String cookie) {
        return new Pending(
                cookie, derive("state", cookie), NONCE_PREFIX + derive("nonce", cookie), derive("verifier", cookie));
    }

    private String derive(String purpose, String cookie) {
        return encode(ScramMechanism.SCRAM_SHA_256.hmac(key, purpose + " " + cookie));
    }

    private byte[] secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
