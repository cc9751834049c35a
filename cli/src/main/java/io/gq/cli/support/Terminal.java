package io.gq.cli.support;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.logging.LogManager;

/**
 * What surrounds a command: its streams.
 *
 * @param out data; a write to a closed pipe throws
 * @param err messages
 * @param interactive somebody watches {@code err}
 * @param answering somebody types {@code in}
 */
public record Terminal(InputStream in, OutputStream out, PrintStream err, boolean interactive, boolean answering) {

    /** The streams of this process. The launcher says whether stdin and stderr are a terminal. */
    public static Terminal ofProcess() {
        LogManager.getLogManager()
                .reset(); // libraries print stack traces there; what went wrong the commands say themselves
        return new Terminal(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                Boolean.getBoolean("gq.stderr.tty"),
                Boolean.getBoolean("gq.stdin.tty"));
    }

    /** A message for a person, on {@code err}. */
    public void say(String message) {
        err.println(Escapes.shown(message));
    }

    /** Asks on {@code err}; true where the answer is yes, in full. */
    public boolean confirms(String question) throws IOException {
        err.print(Escapes.shown(question) + " Type yes to continue: ");
        err.flush();
        StringBuilder answer = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
            answer.append((char) c);
        }
        return answer.toString().strip().equals("yes");
    }
}
