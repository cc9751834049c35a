package io.gq.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveServiceTest {

    @Test
    void shouldNotShareReplicaListsWithTheCaller() {
        List<NodeId> nodes = new ArrayList<>(List.of(new NodeId(1)));
        MoveService.Target target = new MoveService.Target("t", 0, nodes);
        MoveService.Move move =
                new MoveService.Move("t", 0, nodes, nodes, nodes, MoveService.State.QUEUED, "", 0, 0, 0);

        nodes.clear();

        assertThat(List.of(target.replicas(), move.origin(), move.replicas(), move.target()))
                .containsOnly(List.of(new NodeId(1)));
    }
}
