package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.time.Waits;
import java.util.stream.Stream;
import io.gq.core.PeerId;
import java.nio.file.Path;
import io.gq.core.NodeId;
import io.gq.core.io.NioStorageFiles;
import java.util.List;
import java.io.IOException;
import io.gq.raft.GroupReplica;
import io.gq.core.GroupId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import io.gq.core.replication.Leadership;

final class LeaderHandoverTest {

    @TempDir
    Path directory;

    /** On a full disk, groups fail while the broker hands them over. */
    @Test
    void shouldHandOverTheOtherGroupsWhenOneHasClosed() throws IOException {
        GroupId group = new GroupId(new UUID(1, 1));
        try (RaftTrio trio = new RaftTrio(directory, group)) {
            List<PeerId> founders = Stream.of(1, 2, 3).map(NodeId::new).map(trio::peer).toList();
            founders.forEach(peer -> trio.host(peer.node()).open(group, founders, trio.machines(peer.node())));
            NodeId leader = trio.awaitLeader();
            GroupReplica led = trio.host(leader).group(group).orElseThrow();
            GroupId other = new GroupId(new UUID(1, 2));
            ControllerMachines machines = new ControllerMachines(directory.resolve("other"), new NioStorageFiles(), image -> {});
            GroupReplica closed = trio.host(leader).open(other, List.of(trio.peer(leader)), machines);
            trio.host(leader).close(other);

            new LeaderHandover(leader, node -> true, new TestScheduler(), System::nanoTime, Waits.REAL).run(List.of(closed, led), RaftTrio.LONG);

            assertThat(led.leadership().role()).isNotEqualTo(Leadership.Role.LEADER);
        }
    }
}
