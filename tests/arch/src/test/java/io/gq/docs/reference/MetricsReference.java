package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Renders {@code metrics.md} from a scrape in the Prometheus text format. */
final class MetricsReference {

    private static final Pattern FAMILY = Pattern.compile("# HELP (gq_\\w+) (.*)\n# TYPE \\1 (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    private static final Set<String> COMMON_LABELS = Set.of("node", "cluster", "le");

    private MetricsReference() {}

    static String render(String scrape) {
        List<List<String>> rows = FAMILY.matcher(scrape)
                .results()
                .filter(family -> !family.group(1).endsWith("_seconds_max")) // accompanies every histogram
                .sorted(Comparator.comparing(family -> family.group(1)))
                .map(MetricsReference::row)
                .toList();
        assertThat(rows).as("metrics in the scrape").isNotEmpty();
        return new Markdown("Metrics reference")
                .block("""
                        Each broker serves its metrics in the Prometheus text format on its `http` listener, by default at
                        `http://127.0.0.1:8081/metrics`.

                        - Every metric has a `node` label, and a `cluster` label if `cluster_name` is set.
                        - A histogram has `_bucket`, `_count` and `_sum` series, and a `_max` gauge for the recent maximum.
                        - Most series with a `group`, `queue` or `topic` label come from the broker that coordinates the group or
                          leads the partition, and may be absent while there is nothing to report. Aggregate them across brokers.
                        - Brokers also export Micrometer's standard JVM, process and system metrics, which are not listed here.
                        """)
                .table(List.of("Metric", "Type", "Labels", "Description"), rows)
                .toString();
    }

    private static List<String> row(MatchResult family) {
        assertThat(family.group(2)).as("description of %s", family.group(1)).isNotBlank();
        String labels = LABEL.matcher(family.group(4))
                .results()
                .map(label -> label.group(1))
                .filter(label -> !COMMON_LABELS.contains(label))
                .map(Markdown::code)
                .collect(Collectors.joining(", "));
        return List.of(Markdown.code(family.group(1)), family.group(3), labels, Markdown.escape(family.group(2)));
    }
}
