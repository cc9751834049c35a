package io.gq.scripts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The launchers and scripts of this project in a place of their own, with empty jars, and a JDK whose {@code java} prints its
 * arguments, one a line, and the locale. It writes the archive it is asked for, as the real one does, and ends.
 */
record Installation(Path home, Path jdk) {

    private static final String JAVA = """
            #!/bin/sh
            for argument; do
              printf '%s\\n' "$argument"
              case $argument in -XX:ArchiveClassesAtExit=* | -XX:AOTCacheOutput=*) echo archive > "${argument#*=}" ;; esac
            done
            printf 'locale %s\\n' "${LC_ALL:-}"
            """;

    /** @param home where it goes; absent */
    static Installation at(Path home) throws IOException {
        Path project = project();
        for (String folder : List.of("bin", "scripts", "configs")) {
            copy(project.resolve(folder), home.resolve(folder));
        }
        for (String module : List.of("cli", "broker", "bench/load")) {
            Path target = home.resolve(module).resolve("target");
            Files.createDirectories(target.resolve("lib"));
            Files.createFile(target.resolve("gq-" + module.replace('/', '-') + "-1.jar"));
        }
        Path jdk = home.resolve("a JDK");
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.writeString(jdk.resolve("bin/java"), JAVA);
        Files.setPosixFilePermissions(jdk.resolve("bin/java"), PosixFilePermissions.fromString("rwxr-xr-x"));
        return new Installation(home, jdk);
    }

    /** What a launcher or script writes, in lines, to standard output and standard error. */
    List<String> run(Map<String, String> environment, String file, String... arguments) throws Exception {
        return run(environment, Stream.of(home.resolve(file).toString()), arguments);
    }

    /** Runs commands of bash, for which {@code $0} is the installation. */
    void shell(String commands, String... arguments) throws Exception {
        var unused = run(Map.of(), Stream.of("bash", "-c", commands, home.toString()), arguments);
    }

    private List<String> run(Map<String, String> environment, Stream<String> program, String... arguments)
            throws Exception {
        String[] command = Stream.concat(program, Arrays.stream(arguments)).toArray(String[]::new);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GQ_") || name.startsWith("LC_"));
        builder.environment().put("JAVA_HOME", jdk.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return text.lines().toList();
    }

    static Path project() {
        Path dir = Path.of("").toAbsolutePath();
        while (!Files.exists(dir.resolve("LICENSE"))) {
            dir = dir.getParent();
        }
        return dir;
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            files.forEach(file -> {
                try {
                    Path copy = to.resolve(from.relativize(file).toString());
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy, java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
