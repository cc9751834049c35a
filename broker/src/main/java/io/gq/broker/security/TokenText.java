package io.gq.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.security.ScramMechanism;
import io.gq.core.security.Token;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of an API token: {@code gq_<id>_<secret>}, both in hexadecimal. */
final class TokenText {

    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 32;
    private static final Pattern FORM = Pattern.compile(Token.PREFIX + "([0-9a-f]{16})_[0-9a-f]{64}");

    private TokenText() {}

    static String create(RandomGenerator random) {
        return Token.PREFIX + hex(random, ID_BYTES) + "_" + hex(random, SECRET_BYTES);
    }

    /** Empty if the text is not a token. */
    static Optional<String> id(String text) {
        Matcher matcher = FORM.matcher(text);
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    static byte[] sha256(String text) {
        return ScramMechanism.SCRAM_SHA_256.hash(text.getBytes(UTF_8));
    }

    private static String hex(RandomGenerator random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
