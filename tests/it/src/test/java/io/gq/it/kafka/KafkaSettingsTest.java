package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.admin;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqClient;
import io.gq.it.cluster.RawKafkaClient;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(KafkaTestBroker.class)
class KafkaSettingsTest {
    @Test
    void shouldReportSettingsAsTheyWereSetAndApplyThemToTheTopic() {
        Map<String, String> settings = Map.of(
                "retention.ms",
                "86400000",
                "message.timestamp.type",
                "LogAppendTime",
                "compression.type",
                "uncompressed",
                "min.insync.replicas",
                "2",
                "cleanup.policy",
                "delete");
        String topic = KafkaTestBroker.topic(1, settings);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<ConfigResource, Collection<AlterConfigOp>> reset = Map.of(
                resource,
                settings.keySet().stream()
                        .map(name -> new AlterConfigOp(new ConfigEntry(name, null), AlterConfigOp.OpType.DELETE))
                        .toList());

        get(admin().incrementalAlterConfigs(reset, new AlterConfigsOptions().validateOnly(true))
                .all());
        assertThat(overrides(resource)).isEqualTo(settings);
        try (GqClient gq = GqClient.connect(KafkaTestBroker.grpcAddress())) {
            assertThat(gq.admin().describeTopic(topic).topic().config())
                    .containsAllEntriesOf(
                            Map.of("retention_ms", "86400000", "timestamp_type", "append", "compression_type", "none"));
        }
        get(admin().incrementalAlterConfigs(reset).all());
        assertThat(overrides(resource)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "cleanup.policy, shred, compact", "retention.ms, soon, a number", "retention.sm, 1, Unknown topic setting",
        "min.insync.replicas, 0, 1 to", "max.message.bytes, 10485760, max_message_size",
                "compression.type, none, uncompressed"
    })
    void shouldRejectASettingThatItCannotApply(String name, String value, String reason) {
        assertThatThrownBy(() -> KafkaTestBroker.topic(1, Map.of(name, value)))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void shouldSyncSettingsAsMirrorMakerDoes() {
        String never = Long.toString(Long.MAX_VALUE);
        Map<String, String> kept = Map.of("cleanup.policy", "", "segment.ms", never, "min.compaction.lag.ms", never);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, KafkaTestBroker.topic(1, kept));
        List<AlterConfigOp> changes = List.of(
                new AlterConfigOp(new ConfigEntry("retention.ms", "1000"), AlterConfigOp.OpType.SET),
                new AlterConfigOp(new ConfigEntry("remote.copy.lag.ms", "0"), AlterConfigOp.OpType.DELETE),
                new AlterConfigOp(new ConfigEntry("message.format.version", "3.0-IV1"), AlterConfigOp.OpType.DELETE));

        get(admin().incrementalAlterConfigs(Map.of(resource, changes)).all());

        assertThat(overrides(resource)).containsAllEntriesOf(kept).containsEntry("retention.ms", "1000");
    }

    @Test
    void shouldMarkWhatKafkaWouldRejectAsReadOnlySoThatMirrorMakerSkipsIt() {
        String topic = KafkaTestBroker.topic(1, Map.of("gq.durability", "replicated", "segment.bytes", "65536"));
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);

        assertThat(get(admin().describeConfigs(List.of(resource)).all())
                        .get(resource)
                        .entries())
                .filteredOn(ConfigEntry::isReadOnly)
                .map(ConfigEntry::name)
                .containsExactlyInAnyOrder(
                        "gq.durability", "gq.deduplication.enabled", "gq.deduplication.window.ms", "segment.bytes");
    }

    @Test
    void shouldReportTypesAndAuthorizedOperations() {
        String topic = KafkaTestBroker.topic(1);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var settings = get(admin().describeConfigs(List.of(resource)).all()).get(resource);
        assertThat(Stream.of(
                                "retention.bytes",
                                "segment.ms",
                                "segment.bytes",
                                "cleanup.policy",
                                "preallocate",
                                "compression.type")
                        .map(name -> settings.get(name).type().name()))
                .containsExactly("LONG", "LONG", "INT", "LIST", "BOOLEAN", "STRING");
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            var request = new MetadataRequestData()
                    .setTopics(null)
                    .setIncludeTopicAuthorizedOperations(true)
                    .setIncludeClusterAuthorizedOperations(true);
            var response = client.call(request, 10, MetadataResponseData.class);
            // What Kafka 4.4 returns without an authorizer.
            assertThat(response.topics().find(topic).topicAuthorizedOperations())
                    .isEqualTo(3576);
            assertThat(response.clusterAuthorizedOperations()).isEqualTo(8096);
        }
    }

    @Test
    void shouldDescribeButNotChangeBrokerSettings() {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        assertThat(get(admin().describeConfigs(List.of(broker)).all())
                        .get(broker)
                        .get("auto.create.topics.enable")
                        .value())
                .isEqualTo("true");
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("num.partitions", "2"), AlterConfigOp.OpType.SET);
        assertThatThrownBy(() -> get(admin().incrementalAlterConfigs(Map.of(broker, List.of(change)))
                        .all()))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    private static Map<String, String> overrides(ConfigResource resource) {
        return get(admin().describeConfigs(List.of(resource)).all()).get(resource).entries().stream()
                .filter(entry -> !entry.isDefault())
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }
}
