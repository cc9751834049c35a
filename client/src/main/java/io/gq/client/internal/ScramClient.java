package io.gq.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The client's messages of one SCRAM exchange (RFC 5802). Not thread-safe. */
final class ScramClient {

    private static final Pattern SERVER_FIRST = Pattern.compile("r=([^,]+),s=([A-Za-z0-9+/=]+),i=(\\d{1,9})(?:,.*)?");

    /** The parameters with which the password is hashed. */
    record Hashing(ScramMechanism mechanism, String saltBase64, int iterations) {
        byte[] apply(String password) {
            return mechanism.saltedPassword(password, Base64.getDecoder().decode(saltBase64), iterations);
        }
    }

    private final ScramMechanism mechanism;
    private final String nonce;
    private final String firstBare;
    private String finalWithoutProof = "";
    private String authMessage = "";
    private String serverFinal = "";

    ScramClient(ScramMechanism mechanism, String user, String nonce) {
        this.mechanism = mechanism;
        this.nonce = nonce;
        this.firstBare = "n=" + user + ",r=" + nonce;
    }

    String first() {
        return "n,," + firstBare;
    }

    /** @throws GqException UNAUTHENTICATED if the challenge is malformed, replayed, or would weaken the hash */
    Hashing challenged(String serverFirst) {
        Matcher challenge = SERVER_FIRST.matcher(serverFirst);
        int iterations = challenge.matches() ? Integer.parseInt(challenge.group(3)) : 0;
        if (iterations < ScramCredential.ITERATIONS_MIN
                || iterations > ScramCredential.ITERATIONS_MAX
                || !challenge.group(1).startsWith(nonce)) {
            throw new GqException(ErrorCode.UNAUTHENTICATED, "The broker sent an invalid SCRAM challenge.");
        }
        finalWithoutProof = "c=biws,r=" + challenge.group(1);
        authMessage = firstBare + "," + serverFirst + "," + finalWithoutProof;
        return new Hashing(mechanism, challenge.group(2), iterations);
    }

    String last(byte[] saltedPassword) {
        Base64.Encoder base64 = Base64.getEncoder();
        byte[] clientKey = mechanism.clientKey(saltedPassword);
        serverFinal = "v=" + base64.encodeToString(mechanism.hmac(mechanism.serverKey(saltedPassword), authMessage));
        return finalWithoutProof + ",p="
                + base64.encodeToString(mechanism.mask(clientKey, mechanism.hash(clientKey), authMessage));
    }

    /** @throws GqException UNAUTHENTICATED unless the broker has proved that it knows the user's credential */
    void verify(String received) {
        if (serverFinal.isEmpty() || !MessageDigest.isEqual(serverFinal.getBytes(UTF_8), received.getBytes(UTF_8))) {
            throw new GqException(
                    ErrorCode.UNAUTHENTICATED,
                    "The broker could not prove that it belongs to the cluster that knows this user.");
        }
    }
}
