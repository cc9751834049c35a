package io.gq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;
import org.junit.jupiter.api.Test;

class ImportedSettingsTest {

    @Test
    void shouldCopyInheritedValues() {
        ImportedSettings settings = translate(
                inherited("retention.ms", "604800000"),
                inherited("segment.bytes", "1073741824"),
                inherited("min.insync.replicas", "1"),
                inherited("local.retention.ms", "-2"),
                set("message.timestamp.type", "LogAppendTime"));

        assertThat(settings.values())
                .isEqualTo(Map.of(
                        "retention_ms", "604800000",
                        "segment_bytes", "1073741824",
                        "timestamp_type", "append"));
        assertThat(settings.notes()).isEmpty();
    }

    @Test
    void shouldReportWhatItLimitsOrLeavesOut() {
        ImportedSettings settings = translate(
                set("segment.bytes", "1000"),
                set("min.insync.replicas", "2"),
                set("unclean.leader.election.enable", "true"),
                set("vendor.tier", "hot"));

        assertThat(settings.values()).isEqualTo(Map.of("segment_bytes", "65536"));
        assertThat(settings.notes())
                .containsExactly(
                        "min.insync.replicas=2 is not copied, because it has no effect in gq.",
                        "segment.bytes=1000 is outside gq's range and becomes segment_bytes=65536.",
                        "unclean.leader.election.enable=true is not copied, because gq does not support it.",
                        "vendor.tier=hot is not copied, because gq does not support it.");
    }

    @Test
    void shouldKeepAllRecordsOfATopicWithoutACleanupPolicy() {
        assertThat(translate(set("cleanup.policy", ""), inherited("retention.ms", "1000"))
                        .values())
                .isEqualTo(Map.of("cleanup_policy", "delete", "retention_ms", "-1", "retention_bytes", "-1"));
    }

    @Test
    void shouldSpellValuesAsGqDoes() {
        ImportedSettings settings = translate(
                set("retention.ms", "-2"),
                inherited("retention.bytes", "-1000"),
                set("cleanup.policy", "delete, compact"));

        assertThat(settings.values())
                .isEqualTo(Map.of(
                        "retention_ms", "-1",
                        "retention_bytes", "-1",
                        "cleanup_policy", "compact,delete"));
        assertThat(settings.notes()).isEmpty();
    }

    @Test
    void shouldCopyTheSettingsOfTieringOnlyFromATieredTopic() {
        ConfigEntry time = set("local.retention.ms", "60000");
        ConfigEntry size = inherited("local.retention.bytes", "-2");

        assertThat(translate(set("remote.storage.enable", "true"), time, size).values())
                .isEqualTo(Map.of("tiered", "true", "local_retention_ms", "60000", "local_retention_bytes", "-1"));
        assertThat(translate(inherited("remote.storage.enable", "false"), time, size)
                        .values())
                .isEmpty();
    }

    private static ImportedSettings translate(ConfigEntry... entries) {
        return ImportedSettings.of(new Config(List.of(entries)));
    }

    private static ConfigEntry set(String name, String value) {
        return entry(name, value, ConfigSource.DYNAMIC_TOPIC_CONFIG);
    }

    private static ConfigEntry inherited(String name, String value) {
        return entry(name, value, ConfigSource.DEFAULT_CONFIG);
    }

    private static ConfigEntry entry(String name, String value, ConfigSource source) {
        return new ConfigEntry(name, value, source, false, false, List.of(), ConfigType.STRING, "");
    }
}
