package io.gq.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.gateway.cluster.Failures;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decodes URLs strictly, because a misread key or id selects the wrong records. */
final class Urls {

    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    private Urls() {}

    static void checkEncoding(String url) {
        Inputs.check(!BAD_ESCAPE.matcher(url).find(), "The URL has an invalid percent-encoding.");
        Inputs.check(
                US_ASCII.newEncoder().canEncode(url),
                "The URL has non-ASCII characters. Percent-encode them, for example with curl --url-query.");
        try {
            UTF_8.newDecoder().decode(ISO_8859_1.encode(URLDecoder.decode(url, ISO_8859_1)));
        } catch (CharacterCodingException e) {
            throw Failures.invalid("The URL's percent-encoded bytes are not valid UTF-8.");
        }
    }

    /** Splits only at ampersands, so that a value can contain a semicolon. */
    static List<Map.Entry<String, String>> parameters(@Nullable String query) {
        return Stream.of(requireNonNullElse(query, "").split("&", -1))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .map(pair -> Map.entry(
                        URLDecoder.decode(pair[0], UTF_8), pair.length == 1 ? "" : URLDecoder.decode(pair[1], UTF_8)))
                .toList();
    }
}
