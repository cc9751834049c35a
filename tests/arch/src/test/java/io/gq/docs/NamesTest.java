package io.gq.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The identifiers, metrics and link targets in every page exist. */
class NamesTest {

    private static final Pattern LINK = Pattern.compile("\\]\\(([^):]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern METRIC = Pattern.compile("\\b(gq_[a-z_]+?)(?:_bucket|_count|_sum)?\\b");
    private static final Pattern CODE = Pattern.compile("`([^`\\s]+)`");
    private static final Pattern FENCE = Pattern.compile("(?ms)^```.*?^```");

    /** A name that no prose has: with a capital inside, or an underscore. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z]+(?:[a-z0-9][A-Z]|_)[A-Za-z0-9_]*");

    private static final Pattern WORD = Pattern.compile("[A-Za-z][A-Za-z0-9_]+");
    private static final Pattern SOURCE = Pattern.compile(".*\\.(java|proto|yaml|yml|sh|xml|c|py|ts)|.*/bin/[a-z-]+");

    /** The pages whose tables start with columns of other systems' names, and the number of those columns. */
    private static final Map<String, Integer> FOREIGN_COLUMNS = Map.of(
            "docs/migrate/from-celery-bullmq.md", 3,
            "docs/migrate/from-go-queue-beaver-raft.md", 1,
            "docs/migrate/from-nats.md", 1,
            "docs/migrate/from-rabbitmq.md", 1,
            "docs/migrate/from-sqs.md", 1);

    /** Names of Ratis, Karapace, the JVM and the system. */
    private static final Set<String> FOREIGN = Set.of(
            "ActiveProcessorCount",
            "BufferedWriteChannel",
            "DeleteObject",
            "GetObject",
            "KARAPACE_ADVERTISED_HOSTNAME",
            "KARAPACE_CLIENT_ID",
            "KARAPACE_HOST",
            "KillMode",
            "ListBucket",
            "MaxDirectMemorySize",
            "O_DIRECT",
            "PutObject",
            "RaftServerImpl",
            "TruncateLog",
            "master_available",
            "serverExecutor");

    private static final Set<String> WORDS = words();

    static Stream<String> pages() {
        return ProjectFiles.all().stream()
                .filter(file -> file.toString().endsWith(".md"))
                .map(file -> Words.ROOT.relativize(file).toString());
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldLinkToFilesAndHeadingsThatExist(String page) {
        assertThat(found(LINK, prose(page))).allSatisfy(link -> {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? Path.of(page) : Path.of(page).resolveSibling(parts[0]);
            assertThat(Words.ROOT.resolve(target)).exists();
            if (parts.length == 2) {
                assertThat(anchors(target.toString())).contains(parts[1]);
            }
        });
    }

    /** The reference is generated from the broker's registry. A mirror serves its own metrics. */
    @ParameterizedTest
    @MethodSource("pages")
    void shouldNameMetricsOfTheReference(String page) {
        String known = Words.read("docs/reference/metrics.md")
                + Words.read("cli/src/main/java/io/gq/cli/mirror/MirrorStatus.java");
        assertThat(found(METRIC, Words.read(page))).isSubsetOf(found(METRIC, known));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldNameWhatStandsInTheCode(String page) {
        String text = prose(page);
        if (FOREIGN_COLUMNS.containsKey(page)) {
            text = text.replaceAll("(?m)^\\|([^|\n]*\\|){" + FOREIGN_COLUMNS.get(page) + "}", "|");
        }

        List<String> names = found(CODE, text).stream()
                .filter(code -> !code.contains("…"))
                .flatMap(code -> Stream.of(code.split("[^A-Za-z0-9_]+", -1)))
                .filter(NAME.asMatchPredicate())
                .filter(name -> !WORDS.contains(name) && !FOREIGN.contains(name))
                .filter(name -> !name.matches("gq_.*|GQ_.*")) // metrics and variables are put together from parts
                .toList();

        assertThat(names).as("names of %s that no source has", page).isEmpty();
    }

    private static String prose(String page) {
        return FENCE.matcher(Words.read(page)).replaceAll("");
    }

    private static List<String> anchors(String page) {
        return found(HEADING, prose(page)).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9_ -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .distinct()
                .toList();
    }

    private static Set<String> words() {
        Set<String> words = new HashSet<>();
        ProjectFiles.all().stream()
                .filter(file -> SOURCE.matcher(file.toString()).matches())
                .forEach(file -> {
                    try {
                        WORD.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .results()
                                .forEach(word -> words.add(word.group()));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        return words;
    }
}
