package io.gq.console.api;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts the services' conventions for text to the API's. */
final class Texts {

    private Texts() {}

    static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    static @Nullable Long timeOrNull(long timeMs) {
        return timeMs == 0 ? null : timeMs;
    }
}
