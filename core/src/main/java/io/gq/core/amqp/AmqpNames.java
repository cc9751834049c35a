package io.gq.core.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Maps the names of one virtual host to those of gq. Its prefix is the host's name and a dot, as a tenant's is, and "/" has none. */
public record AmqpNames(String virtualHost, String prefix) {

    public static final String ROOT = "/";

    /** Together they stay within a queue's limit. */
    private static final int NAME_MAX = 140;

    private static final int PREFIX_MAX = 59;
    private static final int HASH_BYTES = 10;

    public static AmqpNames of(String virtualHost) {
        return new AmqpNames(virtualHost, virtualHost.equals(ROOT) ? "" : legal(virtualHost, PREFIX_MAX) + ".");
    }

    public String qualify(String name) {
        return prefix + legal(name, NAME_MAX);
    }

    /** For error messages. */
    public String describe(String kind, String name) {
        return kind + " '" + name + "' in vhost '" + virtualHost + "'";
    }

    /** A name that gq does not allow becomes its valid characters and a hash. Internal topics start with two underscores. */
    private static String legal(String name, int lengthMax) {
        boolean legal = !name.isEmpty()
                && name.length() <= lengthMax
                && !name.startsWith("__")
                && !name.equals(".")
                && !name.equals("..");
        for (int i = 0; legal && i < name.length(); i++) {
            legal = isLegal(name.charAt(i));
        }
        if (legal) {
            return name;
        }
        StringBuilder kept = new StringBuilder();
        for (int i = 0; i < name.length() && kept.length() < lengthMax - 2 * HASH_BYTES - 1; i++) {
            kept.append(isLegal(name.charAt(i)) ? name.charAt(i) : '_');
        }
        return kept + "-" + HexFormat.of().formatHex(sha256(name), 0, HASH_BYTES);
    }

    private static boolean isLegal(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
