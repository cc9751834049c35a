package io.gq.core.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a binding as text, in which equal values have equal text. A string stands for itself, and any other value starts with
 * its type, as in {@code (integer) 5}.
 */
public final class Arguments {

    /** Asks only that a header is present. */
    public static final String VOID = "(void)";

    /** Precedes the Base64 of a value that has no other form, in AMQP's encoding. */
    public static final String ENCODED = "(encoded) ";

    private static final int SHORT_BYTES_MAX = 255;

    private static final Pattern VALUE = Pattern.compile(
            "(?s)(?!\\().*|\\(text\\) \\(.*|\\(void\\)|\\(boolean\\) (true|false)|\\(integer\\) (0|-?[1-9]\\d{0,18})|\\(encoded\\) [\\w+/=]+");

    private Arguments() {}

    /** Returns nothing unless the value is null, a {@link String}, a truth value or an integer. */
    public static Optional<String> text(@Nullable Object value) {
        if (value instanceof String text) {
            return Optional.of(text.startsWith("(") ? "(text) " + text : text);
        }
        if (value instanceof Boolean) {
            return Optional.of("(boolean) " + value);
        }
        return value == null
                ? Optional.of(VOID)
                : Optional.ofNullable(integer(value)).map(number -> "(integer) " + number);
    }

    /** Returns null unless the value is an integer of any width. */
    public static @Nullable Long integer(@Nullable Object value) {
        return value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte
                ? Long.valueOf(((Number) value).longValue())
                : null;
    }

    /** Whether AMQP can send it as a name or a routing key. */
    static boolean isShort(String text) {
        return text.getBytes(UTF_8).length <= SHORT_BYTES_MAX;
    }

    static boolean isValue(String text) {
        return VALUE.matcher(text).matches();
    }
}
