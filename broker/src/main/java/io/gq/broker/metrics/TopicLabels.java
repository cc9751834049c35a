package io.gq.broker.metrics;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Limits the number of topic labels. A topic keeps its label for as long as it is present, so that its counters stay continuous. */
public final class TopicLabels {

    /** Not a valid topic name. */
    private static final String OTHER = "(other)";

    private static final int TOPICS_MAX = 1_000;

    private final int topicsMax;
    private final Set<String> labelled = new HashSet<>();

    public TopicLabels() {
        this(TOPICS_MAX);
    }

    TopicLabels(int topicsMax) {
        this.topicsMax = topicsMax;
    }

    public synchronized List<BrokerMetrics.Labelled> series(Map<String, Long> byTopic) {
        labelled.retainAll(byTopic.keySet());
        Map<String, Long> byLabel = new TreeMap<>();
        byTopic.forEach((topic, value) -> {
            if (labelled.size() < topicsMax) {
                labelled.add(topic);
            }
            byLabel.merge(labelled.contains(topic) ? topic : OTHER, value, Long::sum);
        });
        return byLabel.entrySet().stream()
                .map(sum -> new BrokerMetrics.Labelled(
                        Map.of("topic", sum.getKey()), sum.getValue().doubleValue()))
                .toList();
    }
}
