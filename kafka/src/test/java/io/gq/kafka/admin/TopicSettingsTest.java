package io.gq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.TopicId;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.kafka.api.ConfigStore.Setting;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        "remote.storage.enable, TRUE, true, true",
        "local.retention.ms, 60000, 60000, 60000",
        "local.retention.ms, -2, -1, -2",
        "local.retention.bytes, -1, -1, -2",
        "local.retention.bytes, 0, 1, 1",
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
                .allSatisfy(setting -> assertThat(describe(TopicSettings.toGq(Map.of(setting.name(), setting.value()))))
                        .contains(new Setting(setting.name(), setting.value(), true)));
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
        "remote.storage.enable, yes, true or false"
    })
    void shouldRejectAValueWithTheReason(String name, String value, String reason) {
        assertThatThrownBy(() -> TopicSettings.toGq(Map.of(name, value)))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll(name, reason);
    }

    @Test
    void shouldReportALocalRetentionThatAnOlderVersionStoredOnlyWhileTheTopicIsNotTiered() {
        Map<String, String> stored = Map.of(TopicService.KAFKA_SETTING_PREFIX + "local.retention.ms", "1000");

        assertThat(describe(Map.of("tiered", "false", "local_retention_ms", "21600000"), stored))
                .contains(
                        new Setting("local.retention.ms", "1000", true),
                        new Setting("local.retention.bytes", "-2", false));
        assertThat(describe(Map.of("tiered", "true", "local_retention_ms", "21600000"), stored))
                .contains(new Setting("local.retention.ms", "21600000", false));
        assertThat(TopicSettings.formerKeys(Stream.of("local.retention.ms", "retention.ms")))
                .containsExactlyElementsOf(stored.keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"remote.log.copy.disable", "remote.log.delete.on.disable"})
    void shouldRejectKafkasWaysToEndTieringOnlyInATieredTopic(String name) {
        Map<String, String> flag = TopicSettings.toGq(Map.of(name, "true"));
        Map<String, String> tiered = Map.of("tiered", "true");
        Map<String, String> ending = TopicSettings.toGq(Map.of(name, "true", "remote.storage.enable", "false"));

        TopicSettings.checkTiering(Map.of(), flag, List.of());
        TopicSettings.checkTiering(flag, tiered, List.copyOf(flag.keySet()));
        assertThatThrownBy(() -> TopicSettings.checkTiering(flag, tiered, List.of()))
                .hasMessageContaining(name);
        assertThatThrownBy(() -> TopicSettings.checkTiering(tiered, ending, List.of()))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll(name, "remote.storage.enable=false");
    }

    private static List<Setting> describe(Map<String, String> overrides) {
        return describe(Map.of(), overrides);
    }

    private static List<Setting> describe(Map<String, String> effective, Map<String, String> overrides) {
        return TopicSettings.describe(new TopicDescription(
                new TopicId(UUID.randomUUID()), "orders", effective, overrides, List.of(), false, "", Map.of()));
    }
}
