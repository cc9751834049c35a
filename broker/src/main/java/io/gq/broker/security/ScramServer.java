package io.gq.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and verifies the messages of one SCRAM exchange (RFC 5802), without channel binding. Not thread-safe. */
final class ScramServer {

    private static final int MESSAGE_BYTES_MAX = 4096;
    private static final Pattern CLIENT_FIRST =
            Pattern.compile("([ny],(?:a=([^,]+))?,)(n=([^,]+),r=([\\x21-\\x7e&&[^,]]+)(?:,.*)?)");
    private static final Pattern CLIENT_FINAL = Pattern.compile("(c=([^,]+),r=([^,]+)(?:,.*)?),p=([A-Za-z0-9+/=]+)");

    private final String header;
    private final String clientFirstBare;
    private final String user;
    private final String clientNonce;
    private final String nonce;
    private final ScramCredential credential;

    /**
     * @param credentials returns the credential of a user, or a decoy
     * @throws BrokerException UNAUTHENTICATED if the message is malformed
     */
    ScramServer(byte[] clientFirst, String serverNonce, Function<String, ScramCredential> credentials) {
        Matcher first = CLIENT_FIRST.matcher(text(clientFirst));
        if (!first.matches() || (first.group(2) != null && !first.group(2).equals(first.group(4)))) {
            throw new BrokerException(
                    ErrorCode.UNAUTHENTICATED,
                    "The first SCRAM message is malformed, or asks for channel binding or another user's identity.");
        }
        header = first.group(1);
        clientFirstBare = first.group(3);
        user = first.group(4); // user names contain none of the characters that SCRAM escapes
        clientNonce = first.group(5);
        nonce = clientNonce + serverNonce;
        credential = credentials.apply(user);
    }

    String user() {
        return user;
    }

    ScramCredential credential() {
        return credential;
    }

    String serverFirst() {
        return "r=" + nonce + ",s=" + base64(credential.salt()) + ",i=" + credential.iterations();
    }

    /** Returns the server-final message, or empty if the client has not proved that it knows the password. */
    Optional<String> verify(byte[] clientFinal) {
        Matcher last = CLIENT_FINAL.matcher(text(clientFinal));
        if (!last.matches() || !last.group(2).equals(base64(header.getBytes(UTF_8)))) {
            return Optional.empty();
        }
        // librdkafka before 2.6.1 repeats its own nonce in front.
        if (!last.group(3).equals(nonce) && !last.group(3).equals(clientNonce + nonce)) {
            return Optional.empty();
        }
        ScramMechanism mechanism = credential.mechanism();
        String authMessage = clientFirstBare + "," + serverFirst() + "," + last.group(1);
        return decode(last.group(4))
                .filter(proof -> proof.length == mechanism.keyBytes())
                .map(proof -> mechanism.hash(mechanism.mask(proof, credential.storedKey(), authMessage)))
                .filter(storedKey -> MessageDigest.isEqual(storedKey, credential.storedKey()))
                .map(proved -> "v=" + base64(mechanism.hmac(credential.serverKey(), authMessage)));
    }

    private static String text(byte[] message) {
        return message.length > MESSAGE_BYTES_MAX ? "" : new String(message, UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static Optional<byte[]> decode(String base64) {
        try {
            return Optional.of(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
