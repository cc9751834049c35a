package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.gq.docs.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboards and alert rules match a real broker and the runbook. tests/monitoring/check.sh evaluates the rules. */
@Tag("slow")
class MonitoringFilesTest {

    private static final Pattern SELECTOR = Pattern.compile("\\{[^}]*}");
    private static final Pattern GROUPING = Pattern.compile("by \\(([^)]*)\\)");
    /** A name with an underscore that is neither a function nor a Grafana variable. */
    private static final Pattern METRIC = Pattern.compile("\\b([a-z]+_\\w+)\\b(?!\\()");

    private static final Pattern LABEL = Pattern.compile("(\\w+)[=!]");
    private static final Pattern EXACT_MATCH = Pattern.compile("\\b(?!job=)(\\w+=\"\\w+\")");

    @Test
    void shouldQueryOnlyMetricsAndLabelsThatABrokerServes(@TempDir Path home) throws Exception {
        List<String> scrape = MetricsSample.shared(home).lines().toList();
        List<String> queries =
                new ArrayList<>(read("deploy/prometheus/alerts.yaml").findValuesAsText("expr"));
        try (Stream<Path> dashboards = Files.list(Words.ROOT.resolve("deploy/grafana"))) {
            for (Path dashboard : dashboards.toList()) {
                queries.addAll(new ObjectMapper().readTree(dashboard.toFile()).findValuesAsText("expr"));
            }
        }

        assertThat(queries)
                .hasSizeGreaterThan(50)
                .flatMap(query -> missing(query, scrape))
                .isEmpty();
        assertThat(missing("sum by (topic) (gq_stored_bytes) + rate(jvm_none_total[1m])", scrape))
                .containsExactly("gq_stored_bytes topic=", "jvm_none_total");
    }

    @Test
    void shouldGiveEveryAlertARunbookEntryAndBothTestCases() throws IOException {
        List<String> entries = Words.read("docs/operate/troubleshooting.md")
                .lines()
                .filter(line -> line.startsWith("## "))
                .map(line -> "docs/operate/troubleshooting.md#"
                        + line.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-'))
                .toList();
        List<JsonNode> cases = read("deploy/prometheus/alerts-test.yaml").findParents("exp_alerts");

        assertThat(read("deploy/prometheus/alerts.yaml").findParents("alert"))
                .isNotEmpty()
                .allSatisfy(rule -> {
                    String name = rule.get("alert").asText();
                    String runbook = rule.at("/annotations/runbook").asText();
                    assertThat(entries).contains(runbook);
                    assertThat(Words.read("docs/operate/monitoring.md"))
                            .contains("[`" + name + "`](" + runbook.replace("docs/operate/", "") + ")");
                    assertThat(cases)
                            .filteredOn(test -> test.get("alertname").asText().equals(name))
                            .extracting(test -> test.get("exp_alerts").isEmpty())
                            .contains(true, false);
                });
    }

    private static List<String> missing(String query, List<String> scrape) {
        // Prometheus adds job, and cluster is optional.
        Stream<String> names = Stream.concat(
                        found(LABEL, query), found(GROUPING, query).flatMap(list -> Stream.of(list.split(", ", -1))))
                .filter(label -> !label.equals("job") && !label.equals("cluster"));
        List<String> labels = Stream.concat(names.map(name -> name + "="), found(EXACT_MATCH, query))
                .toList();
        List<String> missing = new ArrayList<>();
        found(METRIC, SELECTOR.matcher(query).replaceAll("")).forEach(metric -> {
            String series = scrape.stream()
                    .filter(line -> line.startsWith(metric + "{"))
                    .collect(Collectors.joining());
            if (series.isEmpty()) {
                missing.add(metric);
            } else {
                labels.stream()
                        .filter(label -> !series.contains(label))
                        .forEach(label -> missing.add(metric + " " + label));
            }
        });
        return missing;
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }

    private static JsonNode read(String file) throws IOException {
        return new YAMLMapper().readTree(Words.read(file));
    }
}
