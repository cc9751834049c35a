package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.replication.Leadership;
import io.gq.core.time.Waits;
import io.gq.raft.GroupReplica;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderHandoverTest {

    @TempDir
    Path directory;

    /** On a full disk, groups fail while the broker hands them over. */
    @Test
    void shouldHandOverTheOtherGroupsWhenOneHasClosed() throws IOException {
        GroupId group = new GroupId(new UUID(1, 1));
        try (RaftTrio trio = new RaftTrio(directory, group)) {
            List<PeerId> founders =
                    Stream.of(1, 2, 3).map(NodeId::new).map(trio::peer).toList();
            founders.forEach(peer -> trio.host(peer.node()).open(group, founders, trio.machines(peer.node())));
            NodeId leader = trio.awaitLeader();
            GroupReplica led = trio.host(leader).group(group).orElseThrow();
            GroupId other = new GroupId(new UUID(1, 2));
            ControllerMachines machines =
                    new ControllerMachines(directory.resolve("other"), new NioStorageFiles(), image -> {});
            GroupReplica closed = trio.host(leader).open(other, List.of(trio.peer(leader)), machines);
            trio.host(leader).close(other);

            new LeaderHandover(leader, node -> true, new ManualScheduler(), System::nanoTime, Waits.REAL)
                    .run(List.of(closed, led), RaftTrio.LONG);

            assertThat(led.leadership().role()).isNotEqualTo(Leadership.Role.LEADER);
        }
    }

    /** The closed replica of a quiet group does not fall behind, and its broker is alive, so it still looks like the best target. */
    @Test
    void shouldTryAnotherTargetAfterAFailedTransfer() throws IOException {
        GroupId group = new GroupId(new UUID(1, 1));
        try (RaftTrio trio = new RaftTrio(directory, group)) {
            List<NodeId> nodes = Stream.of(1, 2, 3).map(NodeId::new).toList();
            List<PeerId> founders = nodes.stream().map(trio::peer).toList();
            nodes.forEach(node -> trio.host(node).open(group, founders, trio.machines(node)));
            NodeId leader = trio.awaitLeader();
            GroupReplica led = trio.host(leader).group(group).orElseThrow();
            await().atMost(RaftTrio.LONG)
                    .until(() -> led.status().lags().values().stream().allMatch(lag -> lag == 0));
            NodeId firstChoice = nodes.stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            trio.host(firstChoice).close(group);

            new LeaderHandover(leader, node -> true, trio.scheduler(), System::nanoTime, Waits.REAL)
                    .run(List.of(led), RaftTrio.LONG);

            assertThat(led.leadership().role()).isNotEqualTo(Leadership.Role.LEADER);
        }
    }
}
