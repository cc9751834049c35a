package io.gq.simulation;

import static io.gq.simulation.Scene.ADMIN;
import static io.gq.simulation.Scene.GROUP;
import static io.gq.simulation.Scene.PARTITION;
import static io.gq.simulation.Scene.QUEUE;
import static io.gq.simulation.Scene.RETRY;
import static io.gq.simulation.Scene.TIMEOUT;
import static io.gq.simulation.Scene.shares;
import static io.gq.simulation.Scene.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Sends settlements again after they took effect, to the leader that follows. */
final class SettlementsAfterFailoverTest {

    @Test
    void shouldAcceptABatchOfSettlementsThatIsRepeatedAtTheNextLeader() {
        simulate(scene -> {
            scene.createJobQueue();
            List.of("a", "b", "c", "d").forEach(scene::enqueue);
            int leader = scene.leader(PARTITION);
            var lease = LeaseRequest.newBuilder()
                    .setQueue(QUEUE)
                    .setWorker("w")
                    .setRecordsMax(4)
                    .setBytesMax(1 << 20)
                    .build();
            long token = scene.client
                    .call(leader, QueuesGrpc.getLeaseMethod(), lease, TIMEOUT)
                    .getRecords(0)
                    .getToken();
            SettleRequest.Builder batch = SettleRequest.newBuilder().setQueue(QUEUE);
            for (String kind : List.of("ACKNOWLEDGE", "RELEASE", "RETRY", "REJECT")) {
                batch.addSettlements(Settlement.newBuilder()
                        .setKind(SettlementKind.valueOf("SETTLEMENT_KIND_" + kind))
                        .setFromOffset(batch.getSettlementsCount())
                        .setToOffset(batch.getSettlementsCount() + 1L)
                        .setToken(token)
                        .setCause("text"));
            }
            assertThat(scene.settle(leader, batch)).containsExactly("", "", "", "");

            scene.isolate(leader);
            scene.stage.pause(Duration.ofSeconds(3));
            int next = scene.leader(PARTITION);

            assertThat(next).isNotEqualTo(leader);
            assertThat(scene.settle(next, batch)).containsExactly("", "", "", "");
            batch.getSettlementsBuilder(1).setKind(SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE);
            assertThat(scene.settle(next, batch)).containsExactly("", "LEASE_LOST", "", "");
        });
    }

    @Test
    void shouldAcceptAShareAcknowledgementThatIsRepeatedAtTheNextLeader() {
        simulate(scene -> {
            var partition = new ShareGroupService.Partition(scene.createJobQueue(), 0);
            Member member = new Member(GROUP, "first");
            scene.join(member);
            List.of("a", "b", "c", "d", "e").forEach(scene::enqueue);
            int leader = scene.leader(PARTITION);
            var fetch = new ShareGroupService.Fetch(member, Set.of(partition), 10, 1 << 20, Duration.ofSeconds(1));
            assertThat(scene.service(leader, all -> shares(all).acquire(ADMIN, fetch))
                            .records())
                    .isNotEmpty();
            assertThat(scene.accept(leader, member, partition, 1, 2)).isEqualTo("null");
            var failures = List.of(
                    new Acknowledgement(3, 4, Acknowledgement.Type.RELEASE),
                    new Acknowledgement(4, 5, Acknowledgement.Type.REJECT));
            assertThat(scene.acknowledge(leader, member, partition, failures)).isEqualTo("null");

            scene.isolate(leader);
            assertThat(scene.accept(leader, member, partition, 1, 2)).isEqualTo(RETRY);
            scene.stage.pause(Duration.ofSeconds(3));

            int next = scene.leader(PARTITION);
            assertThat(next).isNotEqualTo(leader);
            assertThat(scene.accept(next, new Member(GROUP, "other"), partition, 1, 2))
                    .isEqualTo("LEASE_LOST");
            assertThat(scene.accept(next, member, partition, 0, 3)).isEqualTo("null");
            assertThat(scene.acknowledge(next, member, partition, failures)).isEqualTo("null");
            assertThat(scene.accept(next, member, partition, 0, 4)).isEqualTo("LEASE_LOST");
        });
    }
}
