package io.gq.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Version;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subjects that have a page of their own stay on it, and code blocks are written in one way. */
class ManualStyleTest {

    private static final String UPGRADES = "docs/operate/upgrade.md";
    private static final String VERSIONS = "docs/reference/versions.md";
    private static final String MONITORING = "docs/operate/monitoring.md";

    /** These repeat the code's own texts, which include those of the upgrade's command, settings and errors. */
    private static final Set<String> FROM_CODE = Set.of(
            "docs/reference/cli.md",
            "docs/reference/configuration.md",
            "docs/reference/errors.md",
            "docs/reference/metrics.md");

    private static final Pattern HISTORY =
            Pattern.compile("(?i)feature\\s+level|\\b(?:at|below|from)\\s+level\\s+\\d|finaliz\\w+|(?<![\\d.])(?!"
                    + Pattern.quote(Version.NUMBER) + ")0\\.\\d\\.0(?!\\.?\\d)");

    private static final Pattern TEST_REPORT = Pattern.compile("(?im)^#+ (?:how|what) .* tested$");
    private static final Pattern METRICS_TABLE = Pattern.compile("(?m)^\\| Metrics? \\|.*");
    private static final Pattern LAUNCHER_PATH = Pattern.compile("(?m)(?:^|[ `(])bin/gq.*");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");

    static Stream<String> userPages() {
        return NamesTest.pages()
                .filter(page -> page.startsWith("docs/") && !page.startsWith("docs/internals/"))
                .filter(page -> !FROM_CODE.contains(page));
    }

    static Stream<String> pagesOfTheCurrentVersion() {
        return Stream.concat(Stream.of("README.md"), userPages())
                .filter(page -> !page.equals(UPGRADES) && !page.equals(VERSIONS));
    }

    /** A reader who starts with a tutorial or in docs/start may not have the launchers on the path yet. */
    static Stream<String> pagesAfterInstallation() {
        return userPages().filter(page -> !page.startsWith("docs/start/") && !page.startsWith("docs/tutorials/"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pagesOfTheCurrentVersion")
    void shouldLeaveFeatureLevelsAndOlderVersionsToTheUpgradePages(String page) {
        assertThat(found(HISTORY, Words.read(page)))
                .as("in %s; move it to %s or %s", page, UPGRADES, VERSIONS)
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"needs feature\nlevel 3", "At level 2", "until you finalize", "Brokers before 0.3.0."})
    void shouldRecognizeHistory(String text) {
        assertThat(text).containsPattern(HISTORY);
    }

    @Test
    void shouldNotMistakeOtherNumbersForOlderVersions() {
        assertThat("gq:" + Version.NUMBER + " binds 0.0.0.0:9092 or 10.0.1.0, for aiokafka 0.10.0")
                .doesNotContainPattern(HISTORY);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("userPages")
    void shouldLeaveTestReportsToTheInternals(String page) {
        assertThat(found(TEST_REPORT, Words.read(page)))
                .as("in %s; move it to docs/internals/testing.md", page)
                .isEmpty();
    }

    @Test
    void shouldTabulateMetricsOnlyInMonitoring() {
        assertThat(userPages()
                        .filter(page -> METRICS_TABLE.matcher(Words.read(page)).find()))
                .containsExactly(MONITORING);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pagesAfterInstallation")
    void shouldCallTheToolsWithoutTheirFolder(String page) {
        assertThat(found(LAUNCHER_PATH, Words.read(page))).as("in %s", page).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.gq.docs.NamesTest#pages")
    void shouldNameTheLanguageOfEveryCodeBlock(String page) {
        assertThat(found(BLOCK, Words.read(page)))
                .as("code blocks of %s", page)
                .allMatch(block -> block.matches("(?s) *```\\w.*"), "starts with its language");
    }

    private static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }
}
