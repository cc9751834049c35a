package io.gq.coordinator;

import static io.gq.coordinator.SimulatedShard.assertFails;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService.Offset;
import io.gq.core.service.Identity;
import io.gq.core.service.TransactionService.Producer;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.TransactionMarker;
import io.gq.testing.Seeds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leader epochs and sentinels, which only Kafka's clients commit. */
class CommitDetailsTest {

    private static final Membership CALLER = new Membership("g", "invented", "", -1);
    private static final Offset WITH_EPOCH = offset(0, 7, 0);
    private static final Offset SENTINEL = offset(1, Offset.EARLIEST, -1);

    /** Takes a snapshot whenever it may. */
    private final SimulatedShard shard = new SimulatedShard(Seeds.of(1), 1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReturnThemToKafkaClientsAndHideSentinelsFromOthers(boolean transactional) {
        commit(transactional, List.of(WITH_EPOCH, SENTINEL));
        shard.changeLeader();

        assertThat(shard.await(shard.leader().committed("g"))).containsExactly(WITH_EPOCH, SENTINEL);
        assertThat(Descriptions.offsets(shard.replayed().orEmpty("g"))).containsExactly(WITH_EPOCH, SENTINEL);
        assertThat(shard.await(shard.leader().stableOffsets("g"))).containsExactly(WITH_EPOCH);
        assertThat(shard.await(shard.leader().describe("g")).offsets()).containsExactly(WITH_EPOCH);
        assertThat(shard.commands().get(0).getNeedsFeatureLevel()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStoreNeitherAtFeatureLevel3(boolean transactional) {
        shard.featureLevel(3);
        commit(false, List.of(offset(1, 5, -1)));

        commit(transactional, List.of(WITH_EPOCH, SENTINEL));

        assertThat(shard.await(shard.leader().committed("g"))).containsExactly(offset(0, 7, -1));
        assertThat(shard.commands())
                .extracting(CoordinatorCommand::getNeedsFeatureLevel)
                .doesNotContain(4);
    }

    @Test
    void shouldReplaceThemWithANativeCommitWhichHasNeither() {
        commit(false, List.of(WITH_EPOCH, SENTINEL));

        assertFails(ErrorCode.INVALID_REQUEST, () -> shard.await(shard.leader().commit("g", "", 0, List.of(SENTINEL))));
        shard.await(shard.leader().commit("g", "", 0, List.of(offset(0, 3, -1), offset(1, Offset.NONE, -1))));

        assertThat(shard.await(shard.leader().committed("g"))).containsExactly(offset(0, 3, -1));
    }

    @Test
    void shouldNotDeleteAGroupBehindACommitThatIsInFlight() {
        commit(false, List.of(WITH_EPOCH, SENTINEL));
        String seen = identity();
        CompletableFuture<?> inFlight = shard.leader().commit(CALLER, List.of(offset(0, 8, -1)));

        assertFails(ErrorCode.CONFLICT, () -> shard.await(shard.leader().delete("g", seen)));

        shard.await(inFlight);
        shard.await(shard.leader().delete("g", identity()));
        assertThat(shard.leader().list()).isEmpty();
    }

    private String identity() {
        return Identity.ofGroup("g", shard.await(shard.leader().describe("g")).offsets())
                .id();
    }

    private void commit(boolean transactional, List<Offset> offsets) {
        if (!transactional) {
            shard.await(shard.leader().commit(CALLER, offsets));
            return;
        }
        TransactionalOffsets staging = shard.leader().transactionalOffsets();
        shard.await(staging.stage(new Producer("a", 1, 0), CALLER, offsets, () -> completedFuture(1L)));
        shard.await(staging.mark(
                "g",
                TransactionMarker.newBuilder()
                        .setProducerId(1)
                        .setNumber(1)
                        .setCommit(true)
                        .build()));
    }

    private static Offset offset(int partition, long offset, int leaderEpoch) {
        return new Offset(SimulatedShard.topicId("t"), "t", partition, offset, "note", leaderEpoch);
    }
}
