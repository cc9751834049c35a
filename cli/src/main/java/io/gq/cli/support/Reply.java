package io.gq.cli.support;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The answer of a command, to stdout. */
public final class Reply {

    private Reply() {}

    /** For a person. */
    public static void text(Terminal terminal, String text) {
        DataOutput out = new DataOutput(terminal.out());
        try {
            out.text(Escapes.shown(text));
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One line. */
    public static void json(Terminal terminal, Object value) {
        text(terminal, JsonText.of(value) + "\n");
    }
}
