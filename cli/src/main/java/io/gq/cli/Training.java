package io.gq.cli;

import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.internal.TrainingServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Runs typical commands, so that the JVM records their classes for the archive that {@code bin/class-archive.sh} creates. */
final class Training {

    /** From JDK 25 on, every command loads the entire archive, so a rare command's classes would slow down all others. */
    private static final List<String> COMMANDS = List.of(
            "gq-admin create-topic logs --partitions 1 --config retention_ms=1d",
            "gq-admin list-topics --timeout 1m",
            "gq-admin describe-topic logs",
            "gq-admin describe-cluster",
            "gq-admin list-queues -o json",
            "gq produce logs",
            "gq jobs --help");

    private Training() {}

    /** Returns the exit code of the first command that fails, or OK. */
    static int run(PrintStream messages) throws IOException {
        try (TrainingServer server = new TrainingServer()) {
            for (String command : COMMANDS) {
                Terminal terminal = new Terminal(
                        new ByteArrayInputStream("hello\n".getBytes(StandardCharsets.UTF_8)),
                        OutputStream.nullOutputStream(),
                        messages,
                        false,
                        false,
                        Map.of("GQ_BOOTSTRAP", server.address()));
                String[] words = command.split(" ", -1);
                String[] args = Arrays.copyOfRange(words, 1, words.length);
                int exitCode = words[0].equals("gq") ? Gq.run(terminal, args) : GqAdmin.run(terminal, args);
                if (exitCode != ExitCodes.OK) {
                    return exitCode;
                }
            }
        }
        return ExitCodes.OK;
    }
}
