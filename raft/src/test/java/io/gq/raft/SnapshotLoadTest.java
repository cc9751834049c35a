package io.gq.raft;

import static io.gq.raft.LoneReplica.SECOND;
import static io.gq.raft.LoneReplica.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.replication.LogPosition;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis empties the log when it accepts a snapshot, and the group's updater loads that snapshot later. */
final class SnapshotLoadTest {

    @Test
    void shouldDenyItsVoteToAShorterLogInBetween(@TempDir Path directory) throws Exception {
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
}
