package io.gq.console.http;

import org.jspecify.annotations.Nullable;

/** The contents of a JSON string, or the source text of any other JSON value. */
public record Payload(String text, boolean isString) {

    public static @Nullable String textOf(@Nullable Payload payload) {
        return payload == null ? null : payload.text();
    }
}
