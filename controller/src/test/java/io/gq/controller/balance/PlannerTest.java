package io.gq.controller.balance;

import static io.gq.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.balance.Planner.Broker;
import io.gq.controller.balance.Planner.Partition;
import io.gq.controller.balance.Planner.Role;
import io.gq.core.NodeId;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlannerTest {

    private static final long GB = 1L << 30;

    static IntStream seeds() {
        return IntStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldRespectRolesRacksAndReplicaCounts(int seed) {
        Random random = new Random(seed);
        int racks = random.nextInt(5);
        List<Broker> brokers = IntStream.rangeClosed(1, 5 + random.nextInt(8))
                .mapToObj(n -> new Broker(
                        new NodeId(n),
                        racks == 0 ? "" : "r" + random.nextInt(racks),
                        n <= 3 ? Role.AVAILABLE : List.of(Role.values()).get(random.nextInt(4))))
                .toList();
        List<Partition> partitions = Stream.generate(() -> new Partition(
                        "t" + random.nextInt(4),
                        pick(random, brokers.size(), 1 + random.nextInt(3)),
                        random.nextInt(4),
                        random.nextLong(GB) >> random.nextInt(12),
                        random.nextInt(10) > 0))
                .limit(80)
                .toList();
        boolean balance = seed % 3 > 0;

        List<List<NodeId>> plan = Planner.plan(brokers, partitions, balance);

        assertThat(Planner.plan(brokers, partitions, balance)).isEqualTo(plan);
        for (int i = 0; i < plan.size(); i++) {
            Partition partition = partitions.get(i);
            List<NodeId> after = plan.get(i);
            if (!partition.movable()) {
                assertThat(after).isEqualTo(partition.replicas());
                continue;
            }
            assertThat(after)
                    .doesNotHaveDuplicates()
                    .hasSize(Math.max(
                            partition.replicasMin(), partition.replicas().size()));
            for (Broker broker : brokers) {
                boolean had = partition.replicas().contains(broker.node());
                boolean has = after.contains(broker.node());
                boolean allowed = switch (broker.role()) {
                    case LEAVING -> !has;
                    case DOWN -> has == had;
                    case FULL -> has == had || (had && balance);
                    case AVAILABLE -> has || !had || balance;
                };
                assertThat(allowed).as("%s: %s to %s", broker, partition, after).isTrue();
            }
            List<NodeId> staying = partition.replicas().stream()
                    .filter(node -> brokers.get(node.value() - 1).role() != Role.LEAVING)
                    .toList();
            assertThat(racks(brokers, after)).isGreaterThanOrEqualTo(racks(brokers, staying));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldEvenOutCountsWithTheFewestMoves(int seed) {
        Random random = new Random(seed);
        int old = 3 + random.nextInt(6);
        List<Broker> brokers = brokers(old + 1 + random.nextInt(4), 0);
        List<Partition> partitions = partitions(random, 20 * brokers.size(), old, () -> 0);

        List<List<NodeId>> plan = Planner.plan(brokers, partitions, true);

        assertThat(spread(
                        brokers,
                        node -> plan.stream().filter(set -> set.contains(node)).count()))
                .isZero();
        assertThat(spread(
                        brokers,
                        node -> plan.stream()
                                .filter(set -> set.get(0).equals(node))
                                .count()))
                .isZero();
        long fewest = brokers.stream()
                .mapToLong(broker -> Math.max(
                        0,
                        60
                                - partitions.stream()
                                        .filter(p -> p.replicas().contains(broker.node()))
                                        .count()))
                .sum();
        assertThat(IntStream.range(0, plan.size())
                        .mapToLong(i -> plan.get(i).stream()
                                .filter(node -> !partitions.get(i).replicas().contains(node))
                                .count())
                        .sum())
                .isEqualTo(fewest);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldSpreadOverRacksAndPlanNothingTheSecondTime(int seed) {
        Random random = new Random(seed);
        List<Broker> brokers = brokers(6 + random.nextInt(6), 2 + seed % 3);
        List<Partition> partitions = partitions(random, 90, 5, () -> random.nextLong(GB) >> random.nextInt(8));

        List<List<NodeId>> plan = Planner.plan(brokers, partitions, true);

        assertThat(plan).allMatch(set -> racks(brokers, set) == Math.min(3, 2 + seed % 3));
        List<Partition> moved = IntStream.range(0, plan.size())
                .mapToObj(i ->
                        new Partition("t", plan.get(i), 0, partitions.get(i).bytes(), true))
                .toList();
        assertThat(Planner.plan(brokers, moved, true)).isEqualTo(plan);
    }

    @Test
    void shouldSwapLargeReplicasForSmallOnesWhenOnlyBytesAreUneven() {
        List<Partition> partitions = IntStream.range(0, 8)
                .mapToObj(i -> new Partition("t", nodes(i < 4 ? 1 : 2), 0, i < 4 ? GB : 0, true))
                .toList();

        List<List<NodeId>> plan = Planner.plan(brokers(2, 0), partitions, true);

        assertThat(plan.subList(0, 4)).filteredOn(nodes(2)::equals).hasSize(2);
        assertThat(plan.subList(4, 8)).filteredOn(nodes(1)::equals).hasSize(2);
    }

    @Test
    void shouldKeepAReplicaThatNoBrokerCanTake() {
        List<Broker> brokers =
                List.of(new Broker(new NodeId(1), "", Role.LEAVING), new Broker(new NodeId(2), "", Role.AVAILABLE));

        assertThat(Planner.plan(brokers, List.of(new Partition("t", nodes(1, 2), 3, 0, true)), true))
                .containsExactly(nodes(1, 2));
    }

    private static List<Broker> brokers(int count, int racks) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(n -> new Broker(new NodeId(n), racks == 0 ? "" : "r" + n % racks, Role.AVAILABLE))
                .toList();
    }

    private static List<Partition> partitions(Random random, int count, int brokers, LongSupplier bytes) {
        return Stream.generate(() -> new Partition("t", pick(random, brokers, 3), 0, bytes.getAsLong(), true))
                .limit(count)
                .toList();
    }

    private static List<NodeId> pick(Random random, int brokers, int count) {
        return random.ints(1, brokers + 1)
                .distinct()
                .limit(count)
                .mapToObj(NodeId::new)
                .toList();
    }

    private static long racks(List<Broker> brokers, List<NodeId> nodes) {
        return nodes.stream()
                .map(node -> brokers.get(node.value() - 1).rack())
                .distinct()
                .count();
    }

    private static int spread(List<Broker> brokers, ToLongFunction<NodeId> count) {
        IntSummaryStatistics counts = brokers.stream()
                .mapToInt(broker -> (int) count.applyAsLong(broker.node()))
                .summaryStatistics();
        return counts.getMax() - counts.getMin();
    }
}
