package io.gq.coordinator;

import static io.gq.coordinator.SimulatedShard.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService.Join;
import io.gq.core.service.ClassicGroupService.Joined;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.ClassicGroupService.Protocol;
import io.gq.core.service.GroupService;
import io.gq.core.service.KafkaGroupService;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Groups and snapshots that exceed one record of the shard's log. */
class LargeGroupsTest {

    private static final GroupService.Consumer CLIENT = new GroupService.Consumer("client", "host", "");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int MB = 1 << 20;

    private final SimulatedShard shard = new SimulatedShard(Seeds.of(1), MB);

    @Test
    void shouldKeepAClassicGroupUpToTheLimitThroughSnapshotAndFailover() {
        List<CompletableFuture<Joined>> joins =
                IntStream.range(0, 8).mapToObj(i -> join(MB)).toList();
        settle();
        assertFails(ErrorCode.MESSAGE_TOO_LARGE, joins.get(7)::join);
        List<Joined> members = joins.subList(0, 7).stream().map(shard::await).toList();
        Map<String, ByteBuffer> assignments = new HashMap<>();
        for (Joined member : members) {
            assignments.put(member.member(), ByteBuffer.allocate(MB).putInt(MB - 4, assignments.size()));
        }

        var leader = shard.leader().sync(membership(members.get(0)), "", "", assignments);
        settle();
        shard.changeLeader();

        assertThat(leader).isCompleted();
        for (Joined member : members) {
            assertThat(shard.await(shard.leader().sync(membership(member), "", "", Map.of())))
                    .isEqualTo(assignments.get(member.member()));
        }
        assertThat(shard.logStart()).isPositive();
        assertThat(shard.replayed().group("g").equals(shard.leader().machine().group("g")))
                .isTrue();
    }

    @Test
    void shouldAdmitManyConsumerProtocolMembersWithLongSubscriptions() {
        List<String> topics =
                IntStream.range(0, 200).mapToObj(i -> "t".repeat(100) + i).toList();
        for (int member = 0; member < 60; member++) {
            var joining = shard.leader()
                    .heartbeat(new KafkaGroupService.Heartbeat(
                            "g", "m" + member, "", 0, CLIENT, MINUTE, topics, null, null, List.of()));
            shard.scheduler.advance(Duration.ofMillis(100));
            assertThat(joining).isCompleted();
        }

        assertThat(shard.logStart()).isPositive();
        assertThat(shard.replayed().orEmpty("g").members()).hasSize(60);
    }

    @Test
    void shouldApplyNothingOfACommandThatLacksAFragment() {
        shard.throttle(command -> command.getFragment().getIndex() == 1);
        CompletableFuture<Joined> torn = join(MB);
        settle();
        assertFails(ErrorCode.NOT_READY, torn::join);
        assertThat(shard.commands())
                .as("the other fragments")
                .filteredOn(CoordinatorCommand::hasFragment)
                .hasSize(2);
        assertThat(shard.replayed().group("g")).isEmpty();

        shard.throttle(command -> false);
        CompletableFuture<Joined> retried = join(MB);
        settle();
        assertThat(shard.await(retried).members()).hasSize(1);
    }

    @Test
    void shouldNotAdoptASnapshotThatLacksAPartWithOffsets() {
        shard.throttle(command -> command.getSnapshotPart().getOffsetsList().stream()
                .flatMap(group -> group.getTopics(0).getPartitionsList().stream())
                .anyMatch(offset -> offset.getPartition() == 150));
        List<GroupService.Offset> offsets = IntStream.range(0, 400)
                .mapToObj(i -> new GroupService.Offset(SimulatedShard.topicId("t"), "t", i, 5, "m".repeat(4_000)))
                .toList();
        for (int from = 0; from < offsets.size(); from += 100) {
            shard.await(shard.leader().commit("g", "", 0, offsets.subList(from, from + 100)));
        }
        settle();

        assertThat(shard.commands().stream().anyMatch(CoordinatorCommand::hasSnapshotBegin))
                .isTrue();
        assertThat(shard.await(shard.leader().committed("g")).size()).isEqualTo(offsets.size());
    }

    private CompletableFuture<Joined> join(int metadataBytes) {
        return shard.leader()
                .join(new Join(
                        "g",
                        "",
                        "",
                        CLIENT,
                        MINUTE,
                        MINUTE,
                        "consumer",
                        List.of(new Protocol("range", ByteBuffer.allocate(metadataBytes)))));
    }

    private void settle() {
        shard.scheduler.advance(Duration.ofSeconds(1));
    }

    private static Membership membership(Joined joined) {
        return new Membership("g", joined.member(), "", joined.generation());
    }
}
