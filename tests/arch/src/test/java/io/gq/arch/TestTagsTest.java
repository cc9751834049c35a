package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.docs.ProjectFiles;
import io.gq.docs.Words;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tags decide which build runs a test, so a missing or misspelled one changes what is tested without any failure. */
class TestTagsTest {

    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]*)\"\\)");
    private static final Map<Path, String> SOURCES = new HashMap<>();

    @BeforeAll
    static void readTests() throws IOException {
        for (Path file : ProjectFiles.all()) {
            if (file.toString().contains("/src/test/java/") && !file.endsWith("TestTagsTest.java")) {
                SOURCES.put(file, Files.readString(file));
            }
        }
    }

    @Test
    void shouldUseOnlyTheTagsThatTheBuildKnows() {
        assertThat(SOURCES.values().stream()
                        .flatMap(source -> TAG.matcher(source).results())
                        .map(tag -> tag.group(1)))
                .containsOnly("cluster", "node", "smoke", "slow", "simulation", "long");
    }

    @Test
    void shouldRunEveryScaledSimulationWithAllSeeds() {
        assertTagged("Seeds.scaled(", "@Tag(\"simulation\")");
    }

    /** The check of all seeds builds only the simulation and the broker's modules. */
    @Test
    void shouldHaveSimulationsOnlyWhereAllSeedsRun() {
        assertThat(SOURCES.keySet())
                .filteredOn(file -> SOURCES.get(file).contains("@Tag(\"simulation\")"))
                .map(file -> Words.ROOT.relativize(file).toString().replaceFirst("/src/.*", ""))
                .isNotEmpty()
                .isSubsetOf("core", "partition", "controller", "coordinator", "raft", "broker", "tests/simulation");
    }

    @Test
    void shouldRunTheSmokeTestsOnSharedClusters() {
        assertTagged("@Tag(\"smoke\")", "@SharedCluster");
    }

    /** Together, the parts that tools/run-checks.sh runs must be every class with a long test. */
    @Test
    void shouldOfferEveryLongTestAsAPart() throws IOException {
        List<String> tagged = SOURCES.keySet().stream()
                .filter(file -> SOURCES.get(file).contains("@Tag(\"long\")"))
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .toList();
        List<String> parts = new ArrayList<>();
        for (int part = 1; part <= tagged.size(); part++) {
            parts.addAll(longTestsOf(part));
        }

        assertThat(parts).isNotEmpty().containsExactlyInAnyOrderElementsOf(tagged);
    }

    private static List<String> longTestsOf(int part) throws IOException {
        Process script = new ProcessBuilder(
                        Words.ROOT.resolve("tests/it/check-long.sh").toString(),
                        "--list",
                        "--part",
                        Integer.toString(part))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader output = script.inputReader(StandardCharsets.UTF_8)) {
            return output.lines().toList();
        }
    }

    private static void assertTagged(String use, String annotation) {
        assertThat(SOURCES.keySet())
                .filteredOn(file -> SOURCES.get(file).contains(use))
                .isNotEmpty()
                .allMatch(file -> SOURCES.get(file).contains(annotation), "has " + annotation);
    }
}
