package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.record.BatchLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

final class RaftConfigTest {

    @Test
    void shouldBecomePropertiesWhenGivenToRatis() {
        RaftProperties p = RaftConfig.partitions().properties();

        assertThat(RaftServerConfigKeys.Rpc.timeoutMin(p).toIntExact(TimeUnit.MILLISECONDS))
                .isEqualTo(1000);
        assertThat(RaftServerConfigKeys.Log.Appender.bufferByteLimit(p).getSize())
                .as("Ratis rejects a larger entry")
                .isGreaterThan(BatchLimit.LARGE.entryBytesMax());
        assertThat(RaftServerConfigKeys.Read.leaderLeaseEnabled(p)).isFalse();
        assertThat(RaftServerConfigKeys.Log.Appender.installSnapshotEnabled(p)).isFalse();
        assertThat(RaftServerConfigKeys.Log.logMetadataEnabled(p)).isFalse();
        assertThat(RaftServerConfigKeys.Log.logMetadataEnabled(
                        RaftConfig.controller().properties()))
                .isTrue();
    }

    @Test
    void shouldNotStepDownBecauseOfAPause() {
        RaftProperties p = RaftConfig.partitions()
                .withElectionTimeout(Duration.ofSeconds(5), Duration.ofSeconds(9))
                .properties();

        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(p).toLong(TimeUnit.DAYS))
                .isGreaterThan(365);
    }

    @Test
    void shouldRefuseWhatCannotWork() {
        RaftConfig config = RaftConfig.partitions();

        assertThatThrownBy(() -> config.withElectionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageContaining("electionTimeoutMin: 2000 ms (expected: <= electionTimeoutMax 1000 ms)");
        assertThatThrownBy(() -> config.withElectionTimeout(Duration.ZERO, Duration.ofSeconds(1)))
                .hasMessageContaining("electionTimeoutMs: 0 (expected: >= 1)");
        assertThatThrownBy(() -> config.withEntryBytesMax(100)).hasMessageContaining("entryBytesMax: 100");
        assertThatThrownBy(() -> config.withEntryBytesMax(1 << 30)).hasMessageContaining("expected: <= ");
        assertThatThrownBy(() -> config.withLog(10, 1, 1)).hasMessageContaining("segmentBytes");
        assertThatThrownBy(() -> config.withPending(0, 1 << 30)).hasMessageContaining("pendingEntriesMax");
        assertThatThrownBy(() -> config.withPending(1, 10)).hasMessageContaining("pendingBytesMax");
        assertThatThrownBy(() -> new RaftNode(
                        RaftHostKind.CONTROLLER,
                        new PeerId(new NodeId(1), TestCluster.incarnation(1)),
                        Path.of("x"),
                        Path.of("y"),
                        Feature.LEVEL_FIRST,
                        "localhost",
                        70_000,
                        Optional.empty()))
                .hasMessageContaining("bindPort: 70000");
    }

    @Test
    void shouldKeepTheRestWhenOneSettingChanges() {
        RaftConfig config = RaftConfig.controller().withoutSyncedLog();

        assertThat(config.withElectionTimeout(config.electionTimeoutMin(), config.electionTimeoutMax()))
                .isEqualTo(config);
        assertThat(config.withFirstElectionTimeout(config.firstElectionTimeoutMin(), config.firstElectionTimeoutMax()))
                .isEqualTo(config);
        assertThat(config.withEntryBytesMax(config.entryBytesMax())).isEqualTo(config);
        assertThat(config.withLog(config.segmentBytes(), config.checkpointEntries(), config.laggingEntriesMax()))
                .isEqualTo(config);
        assertThat(config.withPending(config.pendingEntriesMax(), config.pendingBytesMax()))
                .isEqualTo(config);
    }
}
