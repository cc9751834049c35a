package io.gq.cli.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import picocli.CommandLine.Option;

/** Asks before a destructive operation if the input is a terminal. */
public final class Confirmation {

    @Option(names = "--yes", description = "Do not ask for confirmation on a terminal.")
    boolean yes;

    public void require(Terminal terminal, String question) {
        try {
            if (!yes && terminal.answering() && !terminal.confirms(question)) {
                throw new UsageException("Not confirmed; nothing was changed.");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
