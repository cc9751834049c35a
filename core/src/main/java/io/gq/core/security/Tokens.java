package io.gq.core.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/** The rules for the text of a token that a client presents. No message contains the token. */
public final class Tokens {

    private static final Pattern OWN = Pattern.compile(Token.PREFIX + "[0-9a-f]+_[0-9a-f]+");
    /** Enough for the longest JWT in UTF-16. */
    private static final int FILE_BYTES_MAX = 64 << 10;

    private Tokens() {}

    /** @throws IllegalArgumentException unless the text has the form of one of the cluster's tokens, or of a JWT */
    public static String check(String token) {
        if (token.length() > JwtText.LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "length of the token: " + token.length() + " (expected: <= " + JwtText.LENGTH_MAX + ")");
        }
        if (!JwtText.matches(token) && !OWN.matcher(token).matches()) {
            throw new IllegalArgumentException(
                    "The token must have the form gq_ID_SECRET, as printed by gq-admin create-token, or be a signed JWT.");
        }
        return token;
    }

    /**
     * Reads a token without a byte order mark or surrounding white space, and without checking its form.
     *
     * @throws IOException if the input cannot be read, is empty or is too long
     */
    public static String read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        if (bytes.length > FILE_BYTES_MAX) {
            throw new IOException("it is longer than any token");
        }
        // Windows PowerShell redirects output as UTF-16.
        boolean wide = bytes.length > 0 && (bytes[0] == (byte) 0xff || bytes[0] == (byte) 0xfe);
        String token = new String(bytes, wide ? UTF_16 : UTF_8)
                .replace('\uFEFF', ' ')
                .replace('\u00A0', ' ')
                .strip();
        if (token.isEmpty()) {
            throw new IOException("it is empty");
        }
        return token;
    }
}
