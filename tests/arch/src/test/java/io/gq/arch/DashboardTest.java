package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The dashboard shows metrics that brokers have. */
class DashboardTest {

    private static final Pattern METRIC = Pattern.compile("\\bgq_[a-z_]+");
    /** The series of a histogram. */
    private static final String ENDINGS = "(?<=_seconds)(_bucket|_count|_sum|_max)?$";

    @Test
    void shouldAskForMetricsThatExist() throws IOException {
        Set<String> known = MetricSurface.list();
        Set<String> shown = names(Files.readString(Code.ROOT.resolve("deploy/grafana/gq.json")))
                .collect(Collectors.toSet());

        assertThat(shown)
                .hasSizeGreaterThan(5)
                .allMatch(name -> known.contains(name) || known.contains(name.replaceFirst(ENDINGS, "")));
    }

    private static Stream<String> names(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group);
    }
}
