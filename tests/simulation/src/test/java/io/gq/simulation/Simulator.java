package io.gq.simulation;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the simulation in a JVM of its own, which it needs to be repeatable.
 *
 * @param directory receives the output; classes in it take the place of the project's
 */
record Simulator(Path directory) {

    static final String CLASS_PATH = System.getProperty("java.class.path");

    record Result(int exitCode, String output) {}

    Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "nice", // it has no deadlines in real time, unlike the tests that run beside it
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@jvm.options",
                "-javaagent:target/simulation-agent.jar",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                directory + File.pathSeparator + CLASS_PATH,
                SimulateCommand.class.getName()));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(directory, "output", ".txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            return new Result(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
