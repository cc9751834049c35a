package io.gq.it.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A broker in a JVM of its own. */
final class ProcessRun implements BrokerRun {

    private final Process process;

    /**
     * @param launcher the words before {@code java}
     * @param settings {@code key=value} each
     */
    ProcessRun(List<String> launcher, List<String> jvmOptions, List<String> settings, Path output) throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms256m", // growing the heap or the metaspace takes full collections, which peers mistake for a death
                "-XX:MetaspaceSize=128m",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:CompileThresholdScaling=0.2", // as bin/launch.sh does on two processors
                "-XX:+ExitOnOutOfMemoryError"));
        String classPath = classPath();
        command.addAll(ClassArchive.options(classPath));
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, "io.gq.broker.Main"));
        settings.forEach(setting -> command.addAll(List.of("--set", setting)));
        process = new ProcessBuilder(command)
                .directory(output.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start();
    }

    /** What the broker itself needs; nothing of the tests. */
    private static String classPath() {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Arrays.stream(all.split(File.pathSeparator))
                .filter(entry -> new File(entry).exists()) // a module with tests alone has no classes
                .filter(entry -> Stream.of(
                                "/target/test-classes",
                                "/tests/cluster/",
                                "/tests/chaos/target/classes",
                                "gq-tests-",
                                "gq-cli",
                                "/cli/target",
                                "gq-testing",
                                "/testing/target",
                                "junit",
                                "assertj",
                                "awaitility",
                                "surefire")
                        .noneMatch(entry::contains))
                .collect(Collectors.joining(File.pathSeparator));
    }

    long pid() {
        return process.pid();
    }

    void signal(String name) {
        try {
            Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
            if (!kill.waitFor(5, TimeUnit.SECONDS) || kill.exitValue() != 0) {
                throw new IllegalStateException("kill -" + name + " " + pid() + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean alive() {
        return process.isAlive();
    }

    @Override
    public void requestStop() {
        process.destroy();
    }

    @Override
    public void destroy() {
        process.destroyForcibly();
    }

    @Override
    public OptionalInt awaitExit(Duration timeout) {
        return process.onExit()
                .thenApply(ended -> OptionalInt.of(ended.exitValue()))
                .completeOnTimeout(OptionalInt.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
