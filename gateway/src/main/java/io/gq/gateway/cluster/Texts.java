package io.gq.gateway.cluster;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts the services' conventions for text to those of calls and responses. */
public final class Texts {

    private Texts() {}

    public static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    public static @Nullable Long timeOrNull(long timeMs) {
        return timeMs == 0 ? null : timeMs;
    }
}
