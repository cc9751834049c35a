package io.gq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.TopicId;
import io.gq.core.service.TopicDescription;
import io.gq.kafka.api.ConfigStore.Setting;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicSettingsTest {

    /** Fails when an upgrade of Kafka's library brings a new setting. */
    @Test
    void shouldKnowEverySettingOfKafkasLibrary() throws IllegalAccessException {
        for (Field field : TopicConfig.class.getFields()) {
            if (field.getName().endsWith("_CONFIG") && !field.isAnnotationPresent(Deprecated.class)) {
                assertThat(TopicSettings.key((String) field.get(null)))
                        .as(field.getName())
                        .isPresent();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cleanup.policy, '', none, ''",
        "cleanup.policy, 'delete, compact', 'compact,delete', 'compact,delete'",
        "segment.ms, 9223372036854775807, 999999999999999999, 9223372036854775807",
        "min.compaction.lag.ms, 9223372036854775807, 999999999999999999, 9223372036854775807",
        "max.compaction.lag.ms, 9223372036854775806, -1, 9223372036854775807",
        "delete.retention.ms, 9223372036854775807, -1, 9223372036854775807",
        "retention.ms, 9223372036854775806, -1, -1",
        "retention.ms, 0, 1, 1",
        "retention.bytes, -2, -1, -1",
        "segment.bytes, 2147483647, 1073741824, 1073741824",
        "segment.bytes, 100, 65536, 65536",
        "message.timestamp.after.max.ms, 3600000, 3600000, 3600000",
        "compression.zstd.level, -7, -7, -7",
        "internal.segment.bytes, 100, 100, 100"
    })
    void shouldTranslateAValueAndReportWhatIsInForce(String name, String value, String stored, String reported) {
        Map<String, String> translated = TopicSettings.toGq(Map.of(name, value));

        assertThat(translated.values()).containsExactly(stored);
        assertThat(describe(translated)).contains(new Setting(name, reported, true));
    }

    @Test
    void shouldAcceptEveryDefaultThatItReports() {
        List<Setting> defaults = describe(Map.of());

        assertThat(defaults)
                .isNotEmpty()
                .allSatisfy(setting -> assertThat(TopicSettings.toGq(Map.of(setting.name(), setting.value())))
                        .containsValue(setting.value()));
    }

    @ParameterizedTest
    @CsvSource({
        "cleanup.policy, none, 'compact, delete, both or neither'",
        "compression.gzip.level, 0, '-1, or 1 to 9'",
        "compression.lz4.level, 18, 1 to 17",
        "local.retention.ms, -3, >= -2",
        "segment.ms, 0, >= 1",
        "segment.index.bytes, 2147483648, 4 to 2147483647",
        "message.timestamp.after.max.ms, 1000, gq accepts every timestamp",
        "message.timestamp.before.max.ms, 3600000, gq accepts every timestamp",
        "remote.storage.enable, true, gq has no tiered storage"
    })
    void shouldRejectAValueWithTheReason(String name, String value, String reason) {
        assertThatThrownBy(() -> TopicSettings.toGq(Map.of(name, value)))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll(name, reason);
    }

    private static List<Setting> describe(Map<String, String> overrides) {
        return TopicSettings.describe(new TopicDescription(
                new TopicId(UUID.randomUUID()), "orders", Map.of(), overrides, List.of(), false, "", Map.of()));
    }
}
