package io.gq.core.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.io.InputStream;

/** The rules for passwords. No message contains the password. */
public final class Passwords {

    public static final int LENGTH_MIN = 8;
    public static final int LENGTH_MAX = 1024;

    private Passwords() {}

    /**
     * Only printable ASCII is allowed, because SCRAM clients disagree on how to normalize other characters.
     *
     * @throws BrokerException INVALID_REQUEST
     */
    public static String check(String password) {
        if (password.length() < LENGTH_MIN || password.length() > LENGTH_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "password: " + password.length() + " characters (expected: " + LENGTH_MIN + " to " + LENGTH_MAX
                            + ")");
        }
        if (password.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "A password may contain only printable ASCII characters.");
        }
        return password;
    }

    /**
     * Reads the single line of a password file, without a byte order mark or trailing line breaks.
     *
     * @throws IOException if the input cannot be read or holds anything else
     */
    public static String read(InputStream in) throws IOException {
        int bytesMax = 4 * LENGTH_MAX;
        byte[] bytes = in.readNBytes(bytesMax + 1);
        String line = new String(bytes, UTF_8).replaceFirst("^\uFEFF", "").replaceFirst("[\r\n]+\\z", "");
        if (line.isEmpty()) {
            throw new IOException("it is empty");
        }
        if (bytes.length > bytesMax || line.chars().anyMatch(c -> c < ' ' || c == '\uFFFD')) {
            throw new IOException("it must contain only the password, as one line of UTF-8");
        }
        return line;
    }
}
