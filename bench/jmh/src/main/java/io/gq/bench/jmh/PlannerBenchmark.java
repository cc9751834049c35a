package io.gq.bench.jmh;

import io.gq.controller.balance.Planner;
import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Plans the rebalance of 100,002 replicas after a cluster has grown to 100 brokers. There is no warm-up, because a controller has none. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
@Fork(3)
public class PlannerBenchmark {

    private static final int BROKERS = 100;
    private static final int PARTITIONS = 33_334;

    @Param({"10", "50"})
    public int added;

    /** 100 gives each broker a rack of its own, which is the same as no racks. */
    @Param({"5", "100"})
    public int racks;

    private final List<Planner.Broker> brokers = new ArrayList<>();
    private final List<Planner.Partition> partitions = new ArrayList<>();
    private List<List<NodeId>> plan = List.of();

    @Setup
    public void place() {
        Random random = new Random(1);
        for (int node = 1; node <= BROKERS; node++) {
            brokers.add(new Planner.Broker(new NodeId(node), "rack-" + node % racks, Planner.Role.AVAILABLE));
        }
        for (int i = 0; i < PARTITIONS; i++) {
            Map<Integer, NodeId> byRack = new LinkedHashMap<>();
            while (byRack.size() < 3) {
                int node = 1 + random.nextInt(BROKERS - added);
                byRack.putIfAbsent(node % racks, new NodeId(node));
            }
            long bytes = (long) (100e6 * Math.exp(random.nextGaussian()));
            partitions.add(new Planner.Partition("topic-" + i / 50, List.copyOf(byRack.values()), 0, bytes, true));
        }
    }

    @Benchmark
    public void rebalance() {
        plan = Planner.plan(brokers, partitions, true);
    }

    /** No plan can copy fewer replicas than the brokers below the mean are missing. */
    @TearDown
    public void report() {
        long[] before = new long[BROKERS];
        long[] after = new long[BROKERS];
        long[] bytes = new long[BROKERS];
        long copies = 0;
        for (int i = 0; i < PARTITIONS; i++) {
            Planner.Partition partition = partitions.get(i);
            partition.replicas().forEach(node -> before[node.value() - 1]++);
            for (NodeId node : plan.get(i)) {
                after[node.value() - 1]++;
                bytes[node.value() - 1] += partition.bytes();
                copies += partition.replicas().contains(node) ? 0 : 1;
            }
        }
        long fewest = Arrays.stream(before)
                .map(count -> Math.max(0, 3 * PARTITIONS / BROKERS - count))
                .sum();
        Arrays.sort(after);
        Arrays.sort(bytes);
        System.out.printf(
                Locale.ROOT,
                "%d copies, lower bound %d; per broker %d to %d replicas and %d to %d GB%n",
                copies,
                fewest,
                after[0],
                after[BROKERS - 1],
                bytes[0] >> 30,
                bytes[BROKERS - 1] >> 30);
    }
}
