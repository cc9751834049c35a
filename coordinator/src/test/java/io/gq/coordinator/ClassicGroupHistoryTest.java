package io.gq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.GroupService;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClassicGroupHistoryTest {

    /**
     * Members come, go, restart, stand still and are killed, leaders of the shard change, appends fail, the log is written anew: in one generation no
     * two members have the same partition, no offset of a former generation replaces a later one, all replicas know the same, and when it is quiet
     * everything is read by somebody.
     */
    @Test
    @Tag("simulation")
    void shouldShareOutWhateverHappens() {
        AtomicInteger writtenAnew = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        Seeds.check(Seeds.scaled(60), seeds -> {
            SimulatedShard shard = new SimulatedShard(seeds, 3_000);
            shard.trouble(true);
            List<SimulatedClassicMember> members = new ArrayList<>();
            Map<Integer, Long> committed = new HashMap<>();
            for (int step = 0; step < 120; step++) {
                switch (seeds.between(0, 9)) {
                    case 0, 1 ->
                        members.add(new SimulatedClassicMember(
                                shard,
                                "m" + step,
                                seeds.oneIn(3) ? "static-" + seeds.between(0, 3) : "",
                                seeds.pick("sticky", "odd"),
                                "range"));
                    case 2 -> take(members, seeds).ifPresent(SimulatedClassicMember::kill);
                    case 3 -> take(members, seeds).ifPresent(SimulatedClassicMember::leave);
                    case 4 -> take(members, seeds).ifPresent(SimulatedClassicMember::freeze);
                    case 5 -> shard.changeLeader();
                    default ->
                        take(members, seeds)
                                .filter(member -> member.generation() > 0)
                                .ifPresent(member -> commitAll(shard, member, refused));
                }
                for (int i = seeds.between(0, 20); i > 0; i--) {
                    shard.scheduler.advance(Duration.ofMillis(seeds.between(0, 500)));
                    requireOneOwnerEach(shard, members);
                    requireNoOffsetWentBack(shard, committed);
                }
            }
            shard.trouble(false);
            members.add(new SimulatedClassicMember(shard, "last", "", "range"));
            shard.scheduler.advance(Duration.ofSeconds(60));

            Group group = shard.leader().machine().group("g").orElseThrow();
            assertThat(group.stale()).isFalse();
            Set<Integer> read = new TreeSet<>();
            members.stream()
                    .filter(member -> group.members().containsKey(member.id()))
                    .forEach(member -> read.addAll(member.reading));
            assertThat(read).hasSize(SimulatedClassicMember.PARTITIONS);
            requireOneOwnerEach(shard, members);
            for (GroupCoordinator replica : shard.replicas) {
                assertThat(replica.machine().group("g")).contains(group);
            }
            assertThat(shard.replayed().group("g")).contains(group);
            assertThat(shard.scheduler.failures()).isEmpty();
            writtenAnew.addAndGet(shard.logStart() > 0 ? 1 : 0);
        });
        assertThat(writtenAnew).as("logs that began anew").hasPositiveValue();
        assertThat(refused).as("commits refused").hasPositiveValue();
    }

    private static Optional<SimulatedClassicMember> take(List<SimulatedClassicMember> members, Seeds seeds) {
        return members.isEmpty() ? Optional.empty() : Optional.of(members.get(seeds.between(0, members.size() - 1)));
    }

    /** Also by those that stand still or were killed: what they sent may still be on its way. The offset tells the generation. */
    private static void commitAll(SimulatedShard shard, SimulatedClassicMember member, AtomicInteger refused) {
        CompletableFuture<?> unused = shard.leader()
                .commit(
                        "g",
                        member.id(),
                        member.generation(),
                        member.reading.stream()
                                .map(partition -> new GroupService.Offset(
                                        SimulatedShard.topicId("logs"), "logs", partition, member.generation(), ""))
                                .toList())
                .whenComplete((done, failure) -> refused.addAndGet(failure == null ? 0 : 1));
    }

    private static void requireNoOffsetWentBack(SimulatedShard shard, Map<Integer, Long> committed) {
        shard.leader().offsets().getOrDefault("g", List.of()).forEach(offset -> {
            Long before = committed.put(offset.partition(), offset.offset());
            assertThat(offset.offset()).isGreaterThanOrEqualTo(before == null ? 0 : before);
        });
    }

    private static void requireOneOwnerEach(SimulatedShard shard, List<SimulatedClassicMember> members) {
        Group group = shard.leader().machine().group("g").orElse(null);
        Map<Integer, String> owners = new HashMap<>();
        for (SimulatedClassicMember member : members) {
            if (group != null
                    && group.members().containsKey(member.id())
                    && group.generation().getNumber() == member.generation()) {
                member.reading.forEach(partition -> assertThat(owners.put(partition, member.name))
                        .as("%s is read by %s too", partition, member.name)
                        .isNull());
            }
        }
    }
}
