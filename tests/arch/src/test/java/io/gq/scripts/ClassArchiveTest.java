package io.gq.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the CLI of a package gets its class archive. */
class ClassArchiveTest {

    private static final String OPTION = "-XX:AOTCache=";

    @TempDir
    Path dir;

    private Installation gq;
    private Path cache;
    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void install() throws IOException {
        gq = Installation.at(dir.resolve("my 'gq' *"));
        Files.move(gq.home().resolve("cli/target"), gq.home().resolve("lib"));
        Files.createFile(gq.home().resolve("lib/lib/library.jar"));
        Path home = Files.createDirectory(dir.resolve("my home"));
        cache = home.resolve(".cache/gq");
        environment.putAll(Map.of("HOME", home.toString(), "XDG_CACHE_HOME", ""));
    }

    @ParameterizedTest
    @CsvSource({"25, -XX:AOTCache=", "17, -XX:SharedArchiveFile="})
    void shouldCreateItOnFirstUse(int major, String option) throws Exception {
        Files.writeString(gq.jdk().resolve("release"), "JAVA_VERSION=\"" + major + "\"\n");

        assertThat(run()).noneMatch(argument -> argument.startsWith(option));

        Path archive = awaitArchives(1).get(0);
        assertThat(run()).contains(option + archive);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a JDK/bin/java", "lib/gq-cli-1.jar", "lib/lib/library.jar"})
    void shouldReplaceItAfterAnUpgradeToOlderFiles(String file) throws Exception {
        var unused = run();
        Path first = awaitArchives(1).get(0);

        Files.setLastModifiedTime(gq.home().resolve(file), FileTime.from(Instant.parse("2020-01-01T00:00:00Z")));

        assertThat(run()).noneMatch(argument -> argument.startsWith(OPTION));
        assertThat(awaitArchives(2)).contains(first);
        assertThat(run()).anyMatch(argument -> argument.startsWith(OPTION)).doesNotContain(OPTION + first);
    }

    @Test
    void shouldLeaveItToAnotherAttemptUnlessThatIsOld() throws Exception {
        var unused = run();
        Path archive = awaitArchives(1).get(0);
        Files.delete(archive);
        Path lock = Files.createDirectory(Path.of(archive + ".work"));

        create(archive);
        assertThat(archive).doesNotExist();

        Files.setLastModifiedTime(lock, FileTime.from(Instant.now().minus(Duration.ofHours(2))));
        create(archive);
        assertThat(files()).containsExactly(archive);
    }

    @Test
    void shouldKeepNothingOfAFailedTraining() throws Exception {
        Path java = gq.jdk().resolve("bin/java");
        Files.writeString(java, Files.readString(java) + "exit 1\n");
        Path archive = Files.createDirectories(cache).resolve("gq-cli-25-1.aot");

        create(archive);

        assertThat(files()).singleElement().satisfies(lock -> assertThat(lock).isEmptyDirectory());
    }

    @Test
    void shouldDeleteOnlyItsOwnOldArchives() throws Exception {
        Files.createDirectories(cache);
        FileTime old = FileTime.from(Instant.now().minus(Duration.ofDays(40)));
        Path obsolete = Files.setLastModifiedTime(Files.createFile(cache.resolve("gq-cli-17-1.jsa")), old);
        Path other = Files.setLastModifiedTime(Files.createFile(cache.resolve("notes")), old);

        var unused = run();

        await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(obsolete));
        assertThat(awaitArchives(2)).contains(other);
    }

    @ParameterizedTest
    @CsvSource({"HOME, ''", "HOME, /dev/null/home", "XDG_CACHE_HOME, relative", "GQ_JAVA_OPTS, -Xshare:auto"})
    void shouldRunSilentlyWithoutACache(String variable, String value) throws Exception {
        environment.put(variable, value);

        assertThat(run()).contains("-jar").noneMatch(line -> line.contains("mkdir") || line.startsWith(OPTION));
        assertThat(cache).doesNotExist();
    }

    @Test
    void shouldPreferTheOneBesideTheJars() throws Exception {
        gq.shell(". \"$0/scripts/lib.sh\" && archive_classes");

        assertThat(run())
                .anyMatch(argument -> argument.startsWith(OPTION + gq.home().resolve("lib/gq-cli-25-")));
        assertThat(cache).doesNotExist();
    }

    private List<String> run() throws Exception {
        return gq.run(environment, "bin/gq-admin", "list-topics");
    }

    private void create(Path archive) throws Exception {
        gq.shell(". \"$0/bin/class-archive.sh\" && gq_create_archive \"$0\" \"$1\"", archive.toString());
    }

    private List<Path> awaitArchives(int count) {
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        this::files,
                        files -> files.size() == count && files.stream().allMatch(Files::isRegularFile));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(cache)) {
            return files.toList();
        }
    }
}
