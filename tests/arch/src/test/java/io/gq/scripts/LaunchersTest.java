package io.gq.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LaunchersTest {

    /** Blanks, quotes, a pattern, letters beyond ASCII. */
    private static final String NAME = "my 'gq' * \"[a]\" $HOME ü";

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"gq, cli", "gq-admin, cli", "gq-broker, broker"})
    void shouldPassPathsWholeWhateverTheyHold(String launcher, String module) throws Exception {
        Installation gq = Installation.at(dir.resolve(NAME));
        Path target = gq.home().resolve(module).resolve("target");
        Path archive = Files.createFile(target.resolve("gq-broker-25.jsa"));
        Files.setLastModifiedTime(archive, FileTime.from(Instant.now().plusSeconds(60)));
        gq.shell(". \"$0/scripts/lib.sh\" && archive_classes");
        String option = module.equals("cli")
                ? "-XX:AOTCache=" + target.resolve("gq-cli-25-")
                : "-XX:SharedArchiveFile=" + archive;

        List<String> arguments = gq.run(Map.of(), "bin/" + launcher, "a  b", "*");

        assertThat(arguments)
                .anyMatch(argument -> argument.startsWith(option))
                .containsSequence(
                        "-jar", target.resolve("gq-" + module + "-1.jar").toString())
                .containsSequence("a  b", "*");
    }

    @Test
    void shouldUseTheTrainingCacheInTheCacheDirectory() throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Path cache = Files.createFile(dir.resolve("gq-broker.aot"));
        Files.setLastModifiedTime(cache, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(gq.run(Map.of("CACHE_DIRECTORY", dir.toString()), "bin/gq-broker"))
                .contains("-XX:AOTCache=" + cache);
    }

    @Test
    void shouldKeepTheLogOutOfTheReportOfAnOfflineCheck() throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Path archive = Files.createFile(gq.home().resolve("broker/target/gq-broker-25.jsa"));
        Files.setLastModifiedTime(archive, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(gq.run(Map.of(), "bin/gq-admin", "verify", "--data-dir", "data"))
                .contains("-Dgq.log.level=OFF")
                .as("the JVM would complain about the broker's archive")
                .noneMatch(argument -> argument.startsWith("-XX:SharedArchiveFile"));
    }

    @Test
    void shouldPartOptionsAtBlanksAndPutThemAfterItsOwn() throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));

        List<String> arguments =
                gq.run(Map.of("GQ_JAVA_OPTS", " -Xlog:gc*  -Xmx3g", "GQ_HEAP", "1g..2g"), "bin/gq-broker");

        assertThat(arguments)
                .containsSubsequence("-Xms1g", "-Xmx2g", "-Xlog:gc*", "-Xmx3g", "-jar")
                .doesNotContain("");
    }

    @Test
    void shouldNameTheVariableOfAnInvalidHeapSize() throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));

        for (String heap : List.of("2gb", "1g..", "1.5g", "g", "1g-2g")) {
            assertThat(gq.run(Map.of("GQ_HEAP", heap), "bin/gq-broker"))
                    .contains("gq-broker: GQ_HEAP: '" + heap
                            + "' (expected: a size such as 2g, or a range such as 512m..2g)");
        }
        assertThat(gq.run(Map.of("GQ_HEAP", "1073741824..2G"), "bin/gq-broker")).contains("-Xms1073741824", "-Xmx2G");
    }

    @Test
    void shouldWriteNothingOutsideItselfAndTheClusterWhenStarted() throws Exception {
        Path neighbour = Files.writeString(dir.resolve("my"), "precious notes");
        Installation gq = Installation.at(dir.resolve("my gq"));
        Files.createDirectory(dir.resolve("tmp dir"));

        // its brokers end at once, so the cluster does not start: what is written is written before
        List<String> said = gq.run(
                Map.of("TMPDIR", dir.resolve("tmp dir").toString()),
                "scripts/start-cluster.sh",
                "--nodes",
                "1",
                "--port-offset",
                "31000",
                "--dir",
                dir.resolve("my data").toString());

        assertThat(said).anyMatch(line -> line.startsWith("creating a class archive"));
        assertThat(neighbour).hasContent("precious notes");
        assertThat(names(dir)).containsExactlyInAnyOrder("my", "my gq", "my data", "tmp dir");
        assertThat(names(dir.resolve("tmp dir"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EnabledOnOs(OS.LINUX)
    void shouldDetachBrokersUnlessTheyAreToShareTheSession(boolean shared) throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Files.writeString(gq.jdk().resolve("bin/java"), "cut -d ' ' -f 6 /proc/$$/stat\n", StandardOpenOption.APPEND);
        List<String> ofCaller = gq.run(Map.of(), "bin/gq-broker");

        gq.shell(
                "\"$0/scripts/start-cluster.sh\" --nodes 1 --port-offset 31000 --dir \"$0/data\" $1",
                shared ? "--same-session" : "");

        assertThat(Files.readAllLines(gq.home().resolve("data/logs/broker1.log")))
                .last()
                .asString()
                .containsOnlyDigits()
                .matches(session -> session.equals(ofCaller.get(ofCaller.size() - 1)) == shared);
    }

    @ParameterizedTest
    @ValueSource(strings = {"C", "POSIX", ""})
    void shouldSpeakUtf8WhereTheLocaleIsAscii(String locale) throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));

        assertThat(gq.run(Map.of("LC_ALL", locale, "LANG", "C"), "bin/gq-admin"))
                .contains("locale C.UTF-8");
    }

    @Test
    void shouldLeaveTheOriginalAloneWhenACopyIsStopped() throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Path original = dir.resolve("data of mine");
        Files.createDirectories(original.resolve("run"));
        Path data = Files.createDirectory(original.resolve("broker1"));
        Process broker =
                new ProcessBuilder("sh", "-c", "read line", "gq-broker", "--data-dir", data.toString()).start();
        try {
            Files.writeString(original.resolve("run/broker1.pid"), broker.pid() + " " + startTime(broker) + "\n");
            Path copy = dir.resolve("copy");
            Installation.copy(original, copy);

            assertThat(gq.run(Map.of(), "scripts/stop-cluster.sh", "--dir", copy.toString()))
                    .containsExactly("no brokers are running in " + copy);
            assertThat(broker.isAlive()).isTrue();
            assertThat(gq.run(Map.of(), "scripts/stop-cluster.sh", "--dir", original.toString()))
                    .containsExactly("stopped brokers 1 in " + original);
            assertThat(broker.waitFor()).isNotZero();
        } finally {
            broker.destroyForcibly();
        }
    }

    @Test
    void shouldCountTheProcessorsThatAQuotaLeaves() throws Exception {
        Files.writeString(dir.resolve("cpu.max"), "90000 100000\n");

        Process count = new ProcessBuilder(
                        "sh",
                        "-c",
                        ". \"$0/bin/processors.sh\"; gq_processors \"$1\"",
                        Installation.project().toString(),
                        dir.toString())
                .start();

        assertThat(count.getInputStream().readAllBytes()).asString().isEqualTo("1\n");
    }

    @ParameterizedTest
    @CsvSource({"quick, true", "full, false"})
    void shouldLeaveOutTheOptimizingCompilerOnlyWhenQuick(String jit, boolean expected) throws Exception {
        List<String> arguments = Installation.at(dir.resolve("gq")).run(Map.of("GQ_JIT", jit), "bin/gq-broker");

        assertThat(arguments.contains("-XX:TieredStopAtLevel=1")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"Linux, true", "Darwin, false"})
    void shouldUseHugePagesOnLinuxOnly(String system, boolean expected) throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Path uname = Files.writeString(dir.resolve("uname"), "#!/bin/sh\necho " + system + "\n");
        assertThat(uname.toFile().setExecutable(true)).isTrue();

        List<String> arguments = gq.run(Map.of("PATH", dir + ":" + System.getenv("PATH")), "bin/gq", "dev");

        assertThat(arguments).contains("-jar");
        assertThat(arguments.contains("-XX:+UseTransparentHugePages")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"25, false", "26, true"})
    void shouldAllowFinalFieldMutationIfTheJdkKnowsTheOption(int major, boolean expected) throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Files.writeString(gq.jdk().resolve("release"), "JAVA_VERSION=\"" + major + "\"\n");

        List<String> arguments = gq.run(Map.of(), "bin/gq-broker");

        assertThat(arguments).contains("-jar");
        assertThat(arguments.contains("--enable-final-field-mutation=ALL-UNNAMED"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"bin/gq-admin, 25, true", "bin/gq-broker, 25, true", "bin/gq-admin, 24, false"})
    void shouldKeepMachineCodeOutOfAotCaches(String launcher, int major, boolean expected) throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));
        Files.writeString(gq.jdk().resolve("release"), "JAVA_VERSION=\"" + major + "\"\n");

        List<String> arguments = gq.run(Map.of(), launcher);

        assertThat(arguments).contains("-jar");
        assertThat(String.join(" ", arguments).contains("-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/gq", "bin/gq-broker"})
    void shouldCacheAddressesBrieflyUnlessOverridden(String launcher) throws Exception {
        Installation gq = Installation.at(dir.resolve("gq"));

        assertThat(gq.run(Map.of("GQ_JAVA_OPTS", "-Dsun.net.inetaddr.ttl=60"), launcher))
                .containsSubsequence(
                        "-Dsun.net.inetaddr.ttl=1", "-Dnetworkaddress.cache.ttl=1", "-Dsun.net.inetaddr.ttl=60");
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private static String startTime(Process process) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
        return stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1)[19];
    }
}
