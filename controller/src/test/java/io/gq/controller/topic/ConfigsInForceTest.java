package io.gq.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.TopicImage;
import io.gq.core.TopicId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ConfigsInForceTest {

    private final ConfigsInForce configs = new ConfigsInForce(TopicConfig.DEFAULTS);

    @Test
    void shouldShareOneResultAmongTopicsWithEqualSettings() {
        assertThat(configs.of(topic(1, 60_000))).isSameAs(configs.of(topic(2, 60_000)));
    }

    @Test
    void shouldFollowEveryChangeOfATopicAlsoBeyondTheSizeOfTheCache() {
        for (long retentionMs = 60_000; retentionMs < 70_000; retentionMs++) {
            assertThat(configs.of(topic(1, retentionMs)).retentionMs()).isEqualTo(retentionMs);
        }
    }

    private static TopicImage topic(int id, long retentionMs) {
        return new TopicImage(
                new TopicId(new UUID(0, id)),
                "t" + id,
                0,
                Map.of("retention_ms", String.valueOf(retentionMs)),
                List.of());
    }
}
