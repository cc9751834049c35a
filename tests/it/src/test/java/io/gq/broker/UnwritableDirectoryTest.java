package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class UnwritableDirectoryTest {
    private static final List<String> SETTINGS = List.of("groups.shards=1", "storage.disk_reserve_bytes=16MB");

    @Test
    void shouldReportAStorageErrorIfItCannotDistrustItsUnsyncedReplicas(@TempDir Path home) throws Exception {
        String group;
        try (EmbeddedBroker broker = EmbeddedBroker.start(home, SETTINGS);
                GqClient client = GqClient.connect(broker.bootstrap())) {
            NewTopic topic = new NewTopic("unsynced", 1, 1, Map.of("durability", "replicated"));
            group = client.admin().createTopic(topic).partitions().get(0).groupId();
        }
        Path data = home.resolve("broker1");
        Files.delete(data.resolve("gq.boot")); // the start then assumes a power failure
        Files.createDirectory(data.resolve("raft_replicated/registry/" + group + ".tmp"));

        assertThatThrownBy(() -> EmbeddedBroker.start(home, SETTINGS).close())
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_ERROR))
                .hasMessageContaining(group);
    }
}
