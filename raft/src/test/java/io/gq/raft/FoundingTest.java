package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.raft.disk.ConfigurationFile;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.SyncedEnds;
import io.gq.testing.SyncCount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that are created through the write-ahead log, and led without an election. No election timeout ever expires. */
@Tag("slow")
final class FoundingTest {
    @TempDir
    Path directory;

    private final GroupId group = TestCluster.newGroup();
    private TestCluster cluster;
    private TestCluster.Host first;
    private TestCluster.Host second;

    @BeforeEach
    void start() throws IOException {
        RaftConfig patient = TestCluster.quickConfig()
                .withElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6))
                .withFirstElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6));
        cluster = new TestCluster(directory.resolve("cluster"), patient, 3);
        first = cluster.host(1);
        second = cluster.host(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldLeadTheFirstTermWithoutWritingAFileOfTheGroup() throws IOException {
        foundAndWrite();

        assertThat(first.group(group).leadership().term()).isOne();
        for (TestCluster.Host host : cluster.hosts.values()) {
            assertThat(Directories.holdsFiles(DISK, host.groupDirectory(group))).isFalse();
            assertThat(host.home.resolve("raft/registry")).isEmptyDirectory();
            assertThat(host.raft.known()).containsExactly(group);
        }
    }

    @Test
    void shouldLetOnlyTheFirstFounderLeadAndOnlyOnce() {
        found(first);
        assertThat(found(second).leadFirstTerm()).isFalse();
        assertThat(first.group(group).leadFirstTerm()).isTrue();
        await().until(() -> first.leadsReady(group));

        cluster.get(first.group(group).stepDown(TestCluster.LONG));

        assertThat(first.group(group).leadFirstTerm()).isFalse();
    }

    /** A power failure could erase its creation, and it would lead the term again with other entries. */
    @Test
    void shouldNotLeadTheFirstTermBeforeItsOwnVoteIsDurable() throws IOException {
        AtomicReference<CompletableFuture<Void>> disk = new AtomicReference<>(CompletableFuture.completedFuture(null));
        first.stop();
        first.files = new SyncCount(
                DISK, path -> path.toString().endsWith(".wal"), () -> disk.get().join());
        first.start();
        disk.set(new CompletableFuture<>());
        try {
            assertThat(first.raft.found(group, cluster.peers(), first).leadFirstTerm())
                    .isFalse();
        } finally {
            disk.get().complete(null);
        }
    }

    @Test
    void shouldElectAnotherLeaderIfTheFirstFounderIsMissing() {
        found(second);
        found(cluster.host(3));

        cluster.lead(group, 2);

        assertThat(second.group(group).leadership().term()).isGreaterThan(1);
    }

    @Test
    void shouldElectALeaderWithTheVoteOfAFounderThatTheFirstLeaderNeverReached() {
        found(first);
        found(cluster.host(3));
        assertThat(first.group(group).leadFirstTerm()).isTrue();
        cluster.write(group, "a");
        await().until(() -> cluster.host(3).group(group).status().commitIndex() == 1);
        first.stop();
        found(second);

        cluster.lead(group, 3);

        await().until(() -> second.group(group).status().lastIndex() > 1);
    }

    @Test
    void shouldNotVoteAtCreationBeforeAnUpgradeIsFinalized() {
        first.featureLevel = 3;

        RatisGroup replica = first.raft.found(group, cluster.peers(), first);

        assertThat(cluster.get(replica.firstVote())).isFalse();
        assertThat(replica.leadFirstTerm()).isFalse();
        assertThat(first.groupDirectory(group).resolve("current/raft-meta")).exists();
    }

    @Test
    void shouldRecoverTheGroupFromTheWriteAheadLogAlone() throws IOException {
        foundAndWrite();
        crash(second);
        assertThat(new StoredGroups(DISK, second.home.resolve("raft"), Feature.LEVEL_KNOWN, RaftConfig.partitions())
                        .all())
                .isEmpty();
        Directories.delete(DISK, second.groupDirectory(group));

        second.start();
        RatisGroup replica = second.open(group, List.of());

        assertThat(replica.status().lastIndex()).isEqualTo(1);
        assertThat(replica.votedFor()).contains(first.self.node());
        assertThat(replica.members().voters()).containsExactlyInAnyOrderElementsOf(cluster.peers());
    }

    @Test
    void shouldReportNoVoteWhileAGroupStarts() {
        for (int round = 0; round < 20; round++) {
            GroupId starting = TestCluster.newGroup();
            CompletableFuture<RatisGroup> opening =
                    CompletableFuture.supplyAsync(() -> second.open(starting, List.of()));

            while (!opening.isDone()) {
                assertThat(second.raft.group(starting).flatMap(RatisGroup::votedFor))
                        .isEmpty();
            }

            assertThat(opening.join().votedFor()).isEmpty();
        }
    }

    @Test
    void shouldKeepALaterVoteWithoutWritingAFileOfTheGroup() throws IOException {
        foundAndWrite();
        cluster.lead(group, 2);
        long term = second.group(group).leadership().term();
        assertThat(Directories.holdsFiles(DISK, second.groupDirectory(group))).isFalse();
        crash(second);

        second.start();
        RatisGroup replica = second.open(group, List.of());

        assertThat(replica.leadership().term()).isEqualTo(term);
        assertThat(replica.votedFor()).contains(second.self.node());
        assertThat(replica.members().voters()).containsExactlyInAnyOrderElementsOf(cluster.peers());
        assertThat(Directories.holdsFiles(DISK, second.groupDirectory(group))).isFalse();
    }

    @Test
    void shouldRestoreTheConfigurationIfACheckpointCoversItsEntry() throws IOException {
        foundAndWrite();
        cluster.get(second.group(group).checkpoint(TestCluster.LONG));
        crash(second);

        second.start();
        second.open(group, List.of());

        assertThat(new ConfigurationFile(DISK, second.groupDirectory(group).resolve("current")).read())
                .isPresent();
    }

    @Test
    void shouldServeASnapshotBeforeItHasWrittenItsFiles() throws Exception {
        foundAndWrite();

        try (var snapshot = first.group(group).snapshot(ByteBuffer.allocate(8))) {
            assertThat(snapshot.position().index()).isOne();
        }
        crash(first);
        StoredGroups stored =
                new StoredGroups(DISK, first.home.resolve("raft"), Feature.LEVEL_KNOWN, RaftConfig.partitions());
        assertThat(stored.unregistered()).containsExactly(group);
        assertThat(stored.unregisteredCount()).isOne();
    }

    @Test
    void shouldNotRecreateARegisteredGroupWhoseFilesAreLost() throws IOException {
        foundAndWrite();
        cluster.write(group, "x".repeat(200_000)); // too large for the write-ahead log
        await().until(() -> Files.exists(second.home.resolve("raft/registry").resolve(group.toString())));
        crash(second);
        Directories.delete(DISK, second.groupDirectory(group));

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.GONE);
    }

    /** A founder that started again from nothing would vote for a candidate that lacks what it has acknowledged. */
    @Test
    void shouldNotRecreateAGroupWhoseRegistryEntryIsLostWithItsFiles() throws IOException {
        foundAndWrite();
        second.stop();
        Directories.delete(DISK, second.home.resolve("raft/groups"));
        Directories.delete(DISK, second.home.resolve("raft/registry"));

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.GONE);
    }

    @Test
    void shouldNotRecreateAGroupOfWhichOnlyTheMachinesFilesAreLeft() throws IOException {
        foundAndWrite();
        first.propose(group, "+b", new byte[10]);
        cluster.awaitWords(group, List.of("a", "+b"));
        crash(second);
        Path raft = second.home.resolve("raft");
        Directories.delete(DISK, second.groupDirectory(group));
        Directories.delete(DISK, raft.resolve("registry"));
        Directories.delete(DISK, raft.resolve(RaftHost.WAL_DIRECTORY));
        Directories.delete(DISK, raft.resolve(SyncedEnds.NAME));
        second.start();

        assertThatThrownBy(() -> second.raft.found(group, cluster.peers(), second))
                .hasMessageContaining("its files are gone");
        assertThat(second.raft.presence(group)).isEqualTo(Presence.GONE);
    }

    @Test
    void shouldDistrustTheGroupIfTheWriteAheadLogIsLost() throws IOException {
        foundAndWrite();
        crash(second);
        Directories.delete(DISK, second.home.resolve("raft/wal"));

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
    }

    @Test
    void shouldNotFoundAGroupAgainWhoseEmptyDirectoriesAreLostWithTheWriteAheadLog() throws IOException {
        found(second);
        crash(second);
        Directories.delete(DISK, second.home.resolve("raft/wal"));
        Directories.delete(DISK, second.groupDirectory(group));
        Directories.delete(DISK, second.machineDirectory(group));

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
    }

    @Test
    void shouldRemoveTheDirectoriesOfACreationThatWasNeverLogged() throws IOException {
        second.stop();
        Files.createDirectories(second.groupDirectory(group).resolve("current"));
        Files.createDirectories(second.machineDirectory(group));

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.NONE);
        assertThat(second.machineDirectory(group)).doesNotExist();
    }

    @Test
    void shouldNotLeadTheFirstTermAgainIfTheLossOfTheCreationWentUnnoticed() throws IOException {
        foundAndWrite();
        crash(first);
        Directories.delete(DISK, first.home.resolve("raft/wal"));
        Files.delete(first.home.resolve("raft").resolve(SyncedEnds.NAME));
        Directories.delete(DISK, first.machineDirectory(group));
        first.start();
        first.stop();
        first.start();

        assertThat(found(first).leadFirstTerm()).isFalse();
    }

    @Test
    void shouldCreateTheGroupAgainAfterItsCreationFailed() throws IOException {
        Files.createDirectories(second.machineDirectory(group).getParent());
        Files.createFile(second.machineDirectory(group));
        assertThatThrownBy(() -> found(second)).isInstanceOf(BrokerException.class);
        Files.delete(second.machineDirectory(group));
        Directories.delete(DISK, second.groupDirectory(group));

        assertThat(second.raft.presence(group)).isEqualTo(Presence.PRESENT);
        RatisGroup replica = second.open(group, List.of());

        assertThat(replica.votedFor()).contains(first.self.node());
        assertThat(replica.members().voters()).hasSize(3);
    }

    @Test
    void shouldSyncItsOwnFilesIfTheWriteAheadLogFails() throws IOException {
        Files.createFile(second.home.resolve("raft/wal"));

        found(second);

        assertThat(second.home.resolve("raft/registry").resolve(group.toString()))
                .exists();
        assertThat(second.groupDirectory(group).resolve("current/raft-meta"))
                .content()
                .contains("term=1");
    }

    @Test
    void shouldKeepAGroupWhoseReplayFailed() throws IOException {
        foundAndWrite();
        crash(second);
        Path obstacle = Files.createDirectory(second.groupDirectory(group).resolve("current/log_inprogress_0"));
        Path another = Files.createDirectories(second.groupDirectory(group).resolve("current/raft-meta/x"));

        second.start();
        Files.deleteIfExists(obstacle);
        Directories.delete(DISK, another.getParent());

        assertThat(second.raft.found(group, cluster.peers(), second).status().lastIndex())
                .isEqualTo(1);
    }

    @Test
    void shouldCreateTheGroupAgainIfNeitherTheLogNorItsOwnFilesStoredIt() throws IOException {
        Path wal = Files.createFile(second.home.resolve("raft/wal"));
        TestCluster.MachineMaker maker = cluster.maker;
        cluster.maker = (host, id, machineDirectory) -> {
            Files.createDirectories(host.groupDirectory(id).resolve("current/raft-meta/x"));
            return maker.make(host, id, machineDirectory);
        };
        RatisGroup failed = second.raft.found(group, cluster.peers(), second);
        assertThat(failed.firstVote()).failsWithin(TestCluster.LONG);
        cluster.maker = maker;
        second.stop();
        Files.delete(wal);

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.NONE);
        found(second);
    }

    @Test
    void shouldReplayAGroupThatWasDistrustedBeforeItHadFiles() throws Exception {
        foundAndWrite();
        crash(second);
        Path raft = second.home.resolve("raft");
        new GroupRegistry(DISK, raft.resolve("registry"))
                .put(
                        group,
                        new GroupRegistry.Entry(
                                GroupRegistry.State.DISTRUSTED, cluster.peers(), Distrust.damaged("test")));

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
        assertThat(new StoredGroups(DISK, raft, Feature.LEVEL_KNOWN, RaftConfig.partitions())
                        .log(group)
                        .endIndex())
                .isEqualTo(2);
    }

    @Test
    void shouldLeaveNothingOfADeletedGroupToReplay() throws IOException {
        foundAndWrite();
        second.raft.delete(group, second);
        crash(second);

        second.start();

        assertThat(second.raft.presence(group)).isEqualTo(Presence.NONE);
    }

    /** A replay would create it again, without the entries that had bypassed the log. */
    @Test
    void shouldRememberADeletionUntilTheWriteAheadLogHasReleasedTheGroup() throws IOException {
        foundAndWrite();
        crash(second);
        AtomicBoolean failing = new AtomicBoolean();
        second.files = new SyncCount(DISK, path -> path.toString().endsWith(".wal"), () -> {
            if (failing.get()) {
                throw new UncheckedIOException(new IOException("sync failed"));
            }
        });
        second.start();
        failing.set(true);

        assertThatThrownBy(() -> second.raft.delete(group, second)).isInstanceOf(BrokerException.class);

        assertThat(second.raft.known()).contains(group);
        failing.set(false);
        second.raft.delete(group, second);
        assertThat(second.raft.presence(group)).isEqualTo(Presence.NONE);
    }

    private RatisGroup found(TestCluster.Host host) {
        RatisGroup replica = host.raft.found(group, cluster.peers(), host);
        assertThat(cluster.get(replica.firstVote())).isTrue();
        return replica;
    }

    private void foundAndWrite() {
        cluster.hosts.values().forEach(this::found);
        assertThat(first.group(group).leadFirstTerm()).isTrue();
        cluster.write(group, "a");
        cluster.awaitWords(group, List.of("a"));
    }

    /** Stops the host, and puts its Raft files back as they were while it ran. */
    private void crash(TestCluster.Host host) throws IOException {
        Path raft = host.home.resolve("raft");
        Path running = directory.resolve("running");
        TestCluster.copy(raft, running);
        host.stop();
        Directories.delete(DISK, raft);
        TestCluster.copy(running, raft);
    }
}
