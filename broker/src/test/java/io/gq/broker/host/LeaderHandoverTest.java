package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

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
}
