package io.gq.controller.topic;

import io.gq.controller.image.TopicImage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Caches {@link TopicConfig#inForce}, which a broker needs for each of its partitions after every change of the metadata. Thread-safe. */
public final class ConfigsInForce {

    /** Most topics share a few combinations of settings. */
    private static final int CACHED_MAX = 4096;

    private final TopicConfig defaults;
    private final Map<Map<String, String>, TopicConfig> byStored = new ConcurrentHashMap<>();

    public ConfigsInForce(TopicConfig defaults) {
        this.defaults = defaults;
    }

    public TopicConfig of(TopicImage topic) {
        if (byStored.size() > CACHED_MAX) {
            byStored.clear();
        }
        return byStored.computeIfAbsent(topic.config(), stored -> TopicConfig.inForce(stored, defaults));
    }
}
