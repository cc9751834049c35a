package io.gq.core.security;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What the cluster stores to verify a password. It cannot be used to log in. Callers must not modify the arrays. */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
public record ScramCredential(
        ScramMechanism mechanism, byte[] salt, int iterations, byte[] storedKey, byte[] serverKey) {

    public static final int ITERATIONS_MIN = 4096;
    /** Kafka's maximum, and the count for every password that a broker hashes. */
    public static final int ITERATIONS_MAX = 16384;

    public static final int SALT_BYTES = 24;

    private static final int SALT_BYTES_MAX = 256;

    public ScramCredential {
        if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
            throw SecurityNames.invalid(
                    "iterations", Integer.toString(iterations), ITERATIONS_MIN + " to " + ITERATIONS_MAX);
        }
        if (salt.length == 0 || salt.length > SALT_BYTES_MAX) {
            throw SecurityNames.invalid("salt", salt.length + " bytes", "1 to " + SALT_BYTES_MAX);
        }
        checkKey(mechanism, "stored key", storedKey);
        checkKey(mechanism, "server key", serverKey);
    }

    /** Hashes a password with a new salt, which takes several milliseconds. */
    public static ScramCredential of(ScramMechanism mechanism, String password, RandomGenerator random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return ofSaltedPassword(
                mechanism, salt, ITERATIONS_MAX, mechanism.saltedPassword(password, salt, ITERATIONS_MAX));
    }

    /** Derives the credential from what Kafka's AlterUserScramCredentials carries, and wipes {@code saltedPassword}. */
    public static ScramCredential ofSaltedPassword(
            ScramMechanism mechanism, byte[] salt, int iterations, byte[] saltedPassword) {
        try {
            checkKey(mechanism, "salted password", saltedPassword);
            return new ScramCredential(
                    mechanism,
                    salt.clone(),
                    iterations,
                    mechanism.hash(mechanism.clientKey(saltedPassword)),
                    mechanism.serverKey(saltedPassword));
        } finally {
            Arrays.fill(saltedPassword, (byte) 0);
        }
    }

    /** Takes several milliseconds. */
    public boolean matches(String password) {
        byte[] salted = mechanism.saltedPassword(password, salt, iterations);
        return MessageDigest.isEqual(storedKey, mechanism.hash(mechanism.clientKey(salted)));
    }

    private static void checkKey(ScramMechanism mechanism, String what, byte[] key) {
        if (key.length != mechanism.keyBytes()) {
            throw SecurityNames.invalid(what, key.length + " bytes", Integer.toString(mechanism.keyBytes()));
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScramCredential that
                && mechanism == that.mechanism
                && iterations == that.iterations
                && Arrays.equals(salt, that.salt)
                && Arrays.equals(storedKey, that.storedKey)
                && Arrays.equals(serverKey, that.serverKey);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(salt);
    }

    @Override
    public String toString() {
        return mechanism.saslName() + "[iterations=" + iterations + "]";
    }
}
