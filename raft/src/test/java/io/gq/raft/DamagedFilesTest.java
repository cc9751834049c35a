package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.SyncedEnds;
import io.gq.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whichever file of a Raft server is damaged, its replica either has all that it acknowledged, or does not open. */
@Tag("slow")
final class DamagedFilesTest {
    private static final TermIndex LAST = TermIndex.valueOf(1, 2);

    private final StorageFiles files = new NioStorageFiles();

    @TempDir
    Path directory;

    private LoneReplica replica;
    private Path raft;
    private Path saved;

    @AfterEach
    void stop() {
        replica.close();
    }

    @Test
    void shouldLoseNothingUnnoticedAfterACrash() throws IOException {
        appendAndVote(TestCluster.patientConfig());
        copy(raft, saved);
        damageEachFile();
    }

    @Test
    void shouldLoseNothingUnnoticedAfterACrashOfTheController() throws IOException {
        appendAndVote(TestCluster.patientConfig(), RaftHostKind.CONTROLLER);
        copy(raft, saved);
        assertThat(saved.resolve("wal")).isNotEmptyDirectory();
        damageEachFile();
    }

    @Test
    void shouldLoseNothingUnnoticedAfterACleanStop() throws IOException {
        appendAndVote(TestCluster.patientConfig());
        replica.host.stop();
        copy(raft, saved);
        damageEachFile();
    }

    @Test
    void shouldLoseNothingUnnoticedAfterAReplayThatNoOpeningFollowed() throws IOException {
        appendAndVote(TestCluster.patientConfig());
        copy(raft, saved);
        restore();
        replica.host.start();
        copy(raft, saved);
        damageEachFile();
    }

    @Test
    void shouldLoseNothingUnnoticedAfterACrashWithReplicatedDurability() throws IOException {
        appendAndVote(TestCluster.patientConfig().withoutSyncedLog());
        copy(raft, saved);
        damageEachFile();
    }

    @Test
    void shouldDistrustTheReplicaIfTheRecordOfTheEndsIsLostTogetherWithTheLog() throws IOException {
        appendAndVote(TestCluster.patientConfig());
        copy(raft, saved);
        restore();
        Directories.delete(DISK, raft.resolve("wal"));
        Files.delete(raft.resolve(SyncedEnds.NAME));

        assertThat(verifies()).isFalse();
        assertThat(open()).isEmpty();
    }

    @Test
    void shouldNotStartWithoutTheDirectoryOfTheServer() throws IOException {
        appendAndVote(TestCluster.patientConfig());
        replica.host.stop();
        Directories.delete(DISK, raft);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(replica.host::start).hasMessageContaining("start it with an empty data_dir");
        }
    }

    private void appendAndVote(RaftConfig config) throws IOException {
        appendAndVote(config, RaftHostKind.PARTITIONS);
    }

    private void appendAndVote(RaftConfig config, RaftHostKind kind) throws IOException {
        replica = new LoneReplica(directory.resolve("cluster"), config);
        if (kind != replica.host.kind) {
            replica.restartAs(kind);
        }
        replica.host.storedLevel = Feature.LEVEL_KNOWN;
        raft = replica.host.home.resolve("raft");
        saved = directory.resolve("saved");
        FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
        replica.append(leader.append(null, 0, "a"));
        replica.append(leader.append(TermIndex.valueOf(1, 0), 1, "b", "c"));
        var request = replica.leader(LoneReplica.THIRD, 5).requestVote(LAST, false);
        assertThat(replica.gated().requestVote(request).getServerReply().getSuccess())
                .isTrue();
    }

    private void damageEachFile() throws IOException {
        restore();
        assertThat(open()).as("the undamaged replica").isPresent();
        for (Path name : regularFiles(saved)) {
            int written = written(Files.readAllBytes(saved.resolve(name)));
            for (FileDamage damage : FileDamage.values()) {
                for (int position : positions(damage, written)) {
                    restore();
                    damage.apply(files, raft.resolve(name), position);
                    check(damage + " of " + name + " at " + position);
                }
            }
        }
    }

    private void check(String what) throws IOException {
        boolean verified = verifies();
        Optional<RatisGroup> opened = open();
        assertThat(opened.isPresent() || !verified)
                .as("verify reports %s", what)
                .isTrue();
        if (opened.isPresent()) {
            assertThat(replica.log().getLastEntryTermIndex()).as(what).isEqualTo(LAST);
            assertThat(opened.get().leadership().term()).as(what).isEqualTo(5);
            var rival = replica.leader(LoneReplica.SECOND, 5).requestVote(LAST, false);
            assertThat(replica.gated().requestVote(rival).getServerReply().getSuccess())
                    .as(what)
                    .isFalse();
        }
    }

    private boolean verifies() throws IOException {
        StoredGroups groups = new StoredGroups(DISK, raft, Feature.LEVEL_KNOWN, RaftConfig.partitions());
        try {
            groups.walRecords();
            groups.state(replica.group);
            groups.checkEnd(replica.group, groups.log(replica.group), LogPosition.NONE);
            return true;
        } catch (DamagedReplicaException e) {
            return false;
        }
    }

    private Optional<RatisGroup> open() throws IOException {
        replica.host.start();
        try {
            return Optional.of(replica.host.open(replica.group, List.of()));
        } catch (BrokerException e) {
            assertThat(replica.host.raft.presence(replica.group)).isEqualTo(Presence.DISTRUSTED);
            return Optional.empty();
        }
    }

    private static int[] positions(FileDamage damage, int written) {
        return damage == FileDamage.DELETE
                ? new int[] {0}
                : IntStream.of(0, written / 3, written - 1)
                        .filter(at -> at >= 0 && at < written)
                        .toArray();
    }

    /** Without the space that a file has allocated for later. */
    private static int written(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && (bytes[end - 1] == 0 || bytes[end - 1] == (byte) 0xa5)) {
            end--;
        }
        return end;
    }

    private void restore() throws IOException {
        replica.host.stop();
        Directories.delete(DISK, replica.host.machineDirectory(replica.group));
        copy(saved, raft);
    }

    private static List<Path> regularFiles(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile)
                    .map(root::relativize)
                    .sorted()
                    .toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Directories.delete(DISK, to);
        TestCluster.copy(from, to);
    }
}
