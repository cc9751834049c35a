package io.gq.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.topic.TopicSetting;
import io.gq.core.Feature;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.TopicSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompactionRulesTest {

    private static final Map<String, String> COMPACT = Map.of("cleanup_policy", "compact");

    private final TestCluster cluster = new TestCluster(1);

    CompactionRulesTest() {
        cluster.take(cluster.proposals.foundCluster(cluster.image, TestCluster.CLUSTER_ID, Feature.COMPACTION.level()));
        cluster.register(1, 1);
    }

    @Test
    void shouldStoreOneSpellingOfEachPolicy() {
        assertThat(TopicSetting.CLEANUP_POLICY.canonical(" Delete, compact,delete"))
                .isEqualTo("compact,delete");
    }

    @ParameterizedTest
    @CsvSource({
        "cleanup_policy, ''",
        "cleanup_policy, 'compact,'",
        "min_cleanable_dirty_ratio, 1.1",
        "min_cleanable_dirty_ratio, NaN",
        "min_compaction_lag_ms, -1",
        "max_compaction_lag_ms, 0"
    })
    void shouldRejectAnInvalidValue(String setting, String value) {
        assertThatThrownBy(() -> create("table", Map.of(setting, value))).hasMessageContaining(setting + ": '");
    }

    @Test
    void shouldWaitForTheFeatureLevel() {
        TestCluster released = TestCluster.of(1);

        assertThatThrownBy(() ->
                        released.proposals.createTopic(released.image, Map.of(), new NewTopic("table", 1, 1, COMPACT)))
                .hasMessageContaining("finalize-upgrade");
    }

    @Test
    void shouldRejectDeduplicationInEitherOrder() {
        create("table", COMPACT);
        create("deduplicated", Map.of("deduplication_enabled", "true"));

        assertThatThrownBy(() -> alter("table", Map.of("deduplication_enabled", "true")))
                .hasMessageContaining("both compacted and deduplicated");
        assertThatThrownBy(() -> alter("deduplicated", COMPACT))
                .hasMessageContaining("both compacted and deduplicated");
        alter("deduplicated", COMPACT, "deduplication_enabled");
    }

    @Test
    void shouldRejectAMaximumLagBelowTheMinimum() {
        create("table", Map.of("cleanup_policy", "compact", "min_compaction_lag_ms", "1h"));

        assertThatThrownBy(() -> alter("table", Map.of("max_compaction_lag_ms", "1m")))
                .hasMessageContaining("at least min_compaction_lag_ms: 3600000");
    }

    @Test
    void shouldRejectACompactedDeadLetterTopicInEitherOrder() {
        create("table", COMPACT);
        create("letters", Map.of());
        createQueue("letters");

        assertThatThrownBy(() -> alter("letters", COMPACT)).hasMessageContaining("dead letters of queue 'to-letters'");
        assertThatThrownBy(() -> createQueue("table")).hasMessageContaining("would lose dead letters");
    }

    private void create(String topic, Map<String, String> settings) {
        cluster.take(cluster.proposals.createTopic(cluster.image, Map.of(), new NewTopic(topic, 1, 1, settings)));
    }

    private void alter(String topic, Map<String, String> set, String... unset) {
        cluster.take(cluster.proposals.alterTopic(cluster.image, TopicSpec.named(topic), set, List.of(unset)));
    }

    private void createQueue(String deadLetterTopic) {
        cluster.take(cluster.proposals.createQueue(
                cluster.image,
                TopicSpec.named("table"),
                "to-" + deadLetterTopic,
                true,
                QueuePolicy.DEFAULT.withDeadLetterTopic(deadLetterTopic)));
    }
}
