package io.gq.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicLabelsTest {

    @Test
    void shouldBoundSeriesKeepTotalsAndDropDeletedTopics() {
        TopicLabels labels = new TopicLabels(2);
        Map<String, Long> topics = new TreeMap<>(Map.of("x", 1L, "y", 1L));
        try (BrokerMetrics metrics = new BrokerMetrics("", 1)) {
            metrics.counters("sample", "Sample", () -> labels.series(topics));
            assertThat(metrics.scrape()).contains("topic=\"x\"} 1.0");

            IntStream.range(0, 20).forEach(i -> topics.put("a" + i, 1L));
            assertThat(metrics.scrape())
                    .contains("topic=\"x\"} 2.0", "topic=\"(other)\"} 20.0")
                    .doesNotContain("topic=\"a");

            topics.remove("x");
            assertThat(metrics.scrape())
                    .contains("topic=\"a0\"} 1.0", "topic=\"y\"} 3.0")
                    .doesNotContain("topic=\"x");
        }
    }
}
