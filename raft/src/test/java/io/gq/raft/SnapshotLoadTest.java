package io.gq.raft;

import static io.gq.raft.LoneReplica.SECOND;
import static io.gq.raft.LoneReplica.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.gq.core.replication.LogPosition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What must hold while a snapshot is installed, but not loaded yet. */
final class SnapshotLoadTest {

    @Test
    void shouldDenyItsVoteToAShorterLogAfterItsOwnWasEmptied(@TempDir Path directory) throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            FakeLeader leader = replica.leader(SECOND, 1);
            replica.append(leader.append(null, 0, "a", "acknowledged"));
            replica.host.fetcher = (group, from, held) -> SnapshotFindingsTest.snapshot(9, "a", "acknowledged");
            CompletableFuture<Void> voted = new CompletableFuture<>();
            Thread test = Thread.currentThread();
            replica.machine().beforeCheckpointed = () -> {
                if (!Thread.currentThread().equals(test)) {
                    voted.join();
                }
            };
            try {
                var notice = leader.notice(TermIndex.valueOf(1, 10));
                await().pollInSameThread()
                        .until(() -> replica.gated().installSnapshot(notice).getResult()
                                == InstallSnapshotResult.SNAPSHOT_INSTALLED);

                var request = replica.leader(THIRD, 2).requestVote(TermIndex.valueOf(1, 0), false);

                assertThat(replica.gated().requestVote(request).getServerReply().getSuccess())
                        .isFalse();
                assertThat(replica.host.group(replica.group).lastEntry()).isEqualTo(new LogPosition(1, 9));
            } finally {
                voted.complete(null);
            }
        }
    }

    /** Until a new group is registered, a power failure can remove the directory that holds the snapshot's members. */
    @Test
    void shouldRegisterANewGroupBeforeItInstallsASnapshot(@TempDir Path directory) throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            TestCluster.Host host = replica.host;
            RatisGroup founded = host.raft.found(TestCluster.newGroup(), replica.founders(), host);
            host.fetcher = (group, from, held) -> SnapshotFindingsTest.snapshot(9, "a");

            replica.gated()
                    .installSnapshot(
                            new FakeLeader(founded.id(), SECOND, host.self, 2).notice(TermIndex.valueOf(1, 10)));
            await().until(() -> founded.machine().checkpointed().index() == 9);

            assertThat(host.home.resolve("raft/registry/" + founded.id())).exists();
        }
    }

    /** A heartbeat would otherwise wait for the notice's syncs on an event loop, and delay all groups of that loop. */
    @Test
    void shouldTakeAppendsOffTheEventLoopDuringACopy(@TempDir Path directory) throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            FakeLeader leader = replica.leader(SECOND, 1);
            replica.append(leader.append(null, 0, "a"));
            replica.host.fetcher = (group, from, held) -> SnapshotFindingsTest.snapshot(9, "a");
            HostedGroup hosted = replica.find(replica.group).orElseThrow();
            assertThat(hosted.appendMayWait(1)).isFalse();

            replica.gated().installSnapshot(leader.notice(TermIndex.valueOf(1, 10)));

            assertThat(hosted.appendMayWait(1)).isTrue();
        }
    }

    @Test
    void shouldKeepTheMembersThatFollowTheSnapshotWhenANoticeIsLate(@TempDir Path directory) throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.cluster.postponedFrom = Duration.ofSeconds(3); // the group is not renewed
            FakeLeader leader = replica.leader(SECOND, 1);
            replica.append(leader.append(null, List.of(FakeLeader.configuration(0, List.of(replica.host.self))), -1));
            CompletableFuture<Void> noticed = new CompletableFuture<>();
            replica.host.fetcher = (group, from, held) -> {
                noticed.join();
                return SnapshotFindingsTest.snapshot(0);
            };
            var notice = leader.notice(TermIndex.valueOf(1, 1));
            replica.gated().installSnapshot(notice);
            noticed.complete(null);
            await().until(replica.find(replica.group).orElseThrow().machine().copy()::waitsToBeLoaded);
            RatisGroup elected = replica.cluster.lead(replica.group, 1).group(replica.group);

            Throwable rejection = catchThrowable(() -> replica.gated().installSnapshot(notice));

            assertThat(elected.members().voters()).containsExactly(replica.host.self);
            assertThat(rejection).hasMessageContaining("beyond the snapshot");
        }
    }
}
