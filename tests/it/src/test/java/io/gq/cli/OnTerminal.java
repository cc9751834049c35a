package io.gq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.cli.support.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;

/** Runs a command-line tool as if a user watched it and answered its question. */
public final class OnTerminal {

    private OnTerminal() {}

    /** @param whileAsking runs when the tool first reads the answer */
    public static Tool.Run run(Tool tool, String answer, Runnable whileAsking, String... arguments) {
        InputStream typed = new ByteArrayInputStream((answer + "\n").getBytes(UTF_8)) {
            @Override
            public synchronized int read() {
                beforeRead();
                return super.read();
            }

            @Override
            public synchronized int read(byte[] to, int offset, int length) {
                beforeRead();
                return super.read(to, offset, length);
            }

            private void beforeRead() {
                if (pos == 0) {
                    whileAsking.run();
                }
            }
        };
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(typed, out, new PrintStream(err, true, UTF_8), true, true);
        int exit = tool == Tool.GQ ? Gq.run(terminal, arguments) : GqAdmin.run(terminal, arguments);
        return new Tool.Run(exit, out.toString(UTF_8), err.toString(UTF_8));
    }
}
