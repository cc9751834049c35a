package io.gq.core.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The SCRAM mechanisms and their functions from RFC 5802. Thread-safe. */
public enum ScramMechanism implements KafkaCoded {
    SCRAM_SHA_256(1, 256),
    SCRAM_SHA_512(2, 512);

    private final int code;
    private final int bits;

    ScramMechanism(int code, int bits) {
        this.code = code;
        this.bits = bits;
    }

    public static Optional<ScramMechanism> named(String saslName) {
        return Arrays.stream(values())
                .filter(m -> m.saslName().equals(saslName))
                .findFirst();
    }

    @Override
    public int code() {
        return code;
    }

    public String saslName() {
        return "SCRAM-SHA-" + bits;
    }

    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /** Takes several milliseconds. Like Kafka's clients, it hashes the UTF-8 bytes without SASLprep. */
    public byte[] saltedPassword(String password, byte[] salt, int iterations) {
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, bits);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        } finally {
            spec.clearPassword();
        }
    }

    public byte[] clientKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Client Key");
    }

    public byte[] serverKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Server Key");
    }

    public byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** Turns a client key into its proof, and a proof into its client key. The input has {@link #keyBytes} bytes. */
    public byte[] mask(byte[] input, byte[] storedKey, String authMessage) {
        byte[] masked = hmac(storedKey, authMessage);
        for (int i = 0; i < masked.length; i++) {
            masked[i] ^= input[i];
        }
        return masked;
    }

    private IllegalStateException unavailable(GeneralSecurityException cause) {
        return new IllegalStateException("This JDK does not support " + saslName() + ".", cause);
    }
}
