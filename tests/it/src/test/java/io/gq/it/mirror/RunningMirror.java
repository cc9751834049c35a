package io.gq.it.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.GqAdmin;
import io.gq.cli.support.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;

/** A {@code gq-admin} command on a thread of its own, whose output can be read while it runs. */
public final class RunningMirror implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Thread thread;

    public RunningMirror(String... arguments) {
        Terminal terminal =
                new Terminal(InputStream.nullInputStream(), output, new PrintStream(output, true, UTF_8), false, false);
        thread = new Thread(() -> GqAdmin.commandLine(terminal).execute(arguments));
        thread.start();
    }

    public String output() {
        return output.toString(UTF_8);
    }

    public void awaitOutput(String pattern) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).containsPattern(pattern));
    }

    @Override
    public void close() {
        await().atMost(PATIENCE).until(() -> {
            thread.interrupt();
            return !thread.isAlive();
        });
    }
}
