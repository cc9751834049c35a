package io.gq.raft.disk;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.io.NioStorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.raft.log.RecoveredLog;
import io.gq.testing.FaultyFiles;
import io.gq.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log must confirm the index of the stored configuration: no checksum covers it, and the file can lag behind the checkpoint. */
final class ConfigurationIndexTest {
    @TempDir
    Path directory;

    private static LogEntryProto configuration(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("1-0000000000000001"))))
                .build();
    }

    @BeforeEach
    void store() throws IOException {
        Files.write(
                directory.resolve(VoteFile.NAME),
                VoteFile.encode(RaftStorageMetadata.getDefault()).array());
        Path log = Files.writeString(directory.resolve("log_inprogress_0"), "RaftLog1");
        Files.write(
                log,
                RaftLogFiles.encode(List.of(configuration(0), configuration(1), configuration(2)))
                        .array(),
                StandardOpenOption.APPEND);
        new ConfigurationFile(DISK, directory).written(configuration(1));
    }

    private void openWithStoredIndex(long index) throws IOException, DamagedReplicaException {
        Files.write(
                directory.resolve(ConfigurationFile.NAME), configuration(index).toByteArray());
        RecoveredLog.read(directory, 1 << 10, SyncedEnds.UNKNOWN_END, -1, true, new NioStorageFiles())
                .continueFrom(LogPosition.NONE);
    }

    @Test
    void shouldChangeNothingIfTheKeptConfigurationIsTheStoredOne() throws Exception {
        FaultyFiles disk = new FaultyFiles(1);
        ConfigurationFile file = new ConfigurationFile(disk, Path.of("/"));
        file.written(configuration(1));
        long before = disk.operations();

        file.mend(new LogTail(0, 3, List.of()), LogPosition.NONE);

        assertThat(disk.operations()).isEqualTo(before);
    }

    @Test
    void shouldRejectAnIndexThatWouldHideLaterConfigurations() {
        assertThatThrownBy(() -> openWithStoredIndex(1 | 64)).isInstanceOf(DamagedReplicaException.class);
    }

    @Test
    void shouldStoreTheMembersOfTheCheckpointIfAPowerFailureLostTheirFile() throws Exception {
        LogEntryProto.Builder earlier = configuration(1).toBuilder();
        earlier.getConfigurationEntryBuilder().addPeersBuilder().setId(ByteString.copyFromUtf8("2-0000000000000002"));
        new ConfigurationFile(DISK, directory).written(earlier.build());

        RecoveredLog.read(directory, 1 << 10, SyncedEnds.UNKNOWN_END, -1, true, DISK)
                .continueFrom(new LogPosition(1, 2));

        assertThat(new ConfigurationFile(DISK, directory).read()).contains(configuration(2));
    }

    @Test
    void shouldTakeTheMembersFromTheLogIfTheirChecksumIsLost() throws Exception {
        Files.delete(directory.resolve(ConfigurationFile.SUM));
        FileDamage.flipLastByte(directory.resolve(ConfigurationFile.NAME));

        RecoveredLog.read(directory, 1 << 10, SyncedEnds.UNKNOWN_END, -1, true, DISK)
                .continueFrom(new LogPosition(1, 1));

        assertThat(new ConfigurationFile(DISK, directory).read()).contains(configuration(1));
    }

    @Test
    void shouldWriteALostChecksumAgainAfterTheEntryIsPurged() throws Exception {
        Files.delete(directory.resolve(ConfigurationFile.SUM));
        RecoveredLog.read(directory, 1 << 10, SyncedEnds.UNKNOWN_END, -1, true, DISK)
                .continueFrom(new LogPosition(1, 9));

        FileDamage.flipLastByte(directory.resolve(ConfigurationFile.NAME));

        assertThat(new ConfigurationFile(DISK, directory).read()).isEmpty();
    }

    @Test
    void shouldAcceptAConfigurationThatWasWrittenJustBeforeACrash() throws Exception {
        openWithStoredIndex(2);

        assertThat(new ConfigurationFile(DISK, directory).read()).contains(configuration(2));
    }
}
