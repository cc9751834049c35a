package io.gq.cli;

import io.gq.cli.support.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;

/** The command-line tools, run in this process without a terminal: a JVM for each command would cost more than most commands. */
public enum Tool {
    GQ,
    GQ_ADMIN;

    /** What a run left behind. */
    public record Run(int exit, String out, String err) {}

    public Run run(String... arguments) {
        return run(InputStream.nullInputStream(), false, arguments);
    }

    /** Runs as if on a terminal, on which the user types the text. */
    public Run answering(String typed, String... arguments) {
        return run(new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)), true, arguments);
    }

    /** Runs as if on a terminal, on which the user confirms only after {@code meanwhile} has run. */
    public Run confirmingAfter(Runnable meanwhile, String... arguments) {
        InputStream hesitation = new InputStream() {
            @Override
            public int read() {
                meanwhile.run();
                return -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                return read();
            }
        };
        return run(
                new SequenceInputStream(hesitation, new ByteArrayInputStream("yes\n".getBytes(StandardCharsets.UTF_8))),
                true,
                arguments);
    }

    private Run run(InputStream in, boolean answering, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(in, out, new PrintStream(err, true, StandardCharsets.UTF_8), false, answering);
        int exit = this == GQ ? Gq.run(terminal, arguments) : GqAdmin.run(terminal, arguments);
        return new Run(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
