package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.tier.TierLeader;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.tier.ExtentTable;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.NotLocalException;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualClock;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.MemoryObjectStore.Operation;
import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TieringSimulationTest {

    @Test
    void shouldLoseNoRecordAndLeaveNoObjectThroughCrashesAndAFailingStore() {
        List<Workload> runs = new ArrayList<>();
        Seeds.check(Integer.getInteger("gq.tiering.seeds", 20), seeds -> {
            Workload workload = new Workload(seeds.random());
            new SimulatedGroup(seeds.seed(), 3, workload).run(4_000);
            runs.add(workload);
        });
        assertThat(runs).anyMatch(run -> run.evictedReads > 0).anyMatch(run -> run.deletions > 0);
    }

    /** Calls to the store are delayed, fail, and lose their responses. Deposed leaders keep running theirs. */
    private static final class Workload extends PartitionWorkload implements MemoryObjectStore.Interceptor {

        private static final Duration DELETION_DELAY = Duration.ofSeconds(1);

        private final RandomGenerator faults;
        private final MemoryObjectStore store = new MemoryObjectStore();
        private final ManualClock clock = new ManualClock();
        private final Map<Integer, Node> nodes = new TreeMap<>();
        private boolean faulty = true;
        private long highestStart;
        private int evictedReads;
        private int deletions;

        private record Node(LeaderContext context, Deque<Runnable> tasks, Map<Long, TierLeader> byTerm) {}

        Workload(RandomGenerator faults) {
            super(new ConfigBuilder(CONFIG)
                    .localRetention(new RetentionPolicy(500, 1_000))
                    .build());
            this.faults = faults;
            store.intercept(this);
        }

        @Override
        public void before(Operation operation, String name) throws IOException {
            mayFail(operation);
        }

        @Override
        public void after(Operation operation, String name) throws IOException {
            deletions += faulty && operation == Operation.DELETE ? 1 : 0;
            mayFail(operation);
        }

        private void mayFail(Operation operation) throws IOException {
            if (faulty && operation != Operation.GET && faults.nextInt(12) == 0) {
                throw new IOException("a fault");
            }
        }

        @Override
        public StateMachine create(int replica, SimulatedGroup.Disk disk) {
            StateMachine machine = super.create(replica, disk);
            partition(machine)
                    .useStore(
                            TieredPartition.storage(store, new FaultyFiles(1), 2_000, Runnable::run, clock),
                            TieredPartition.TOPIC,
                            0);
            return machine;
        }

        @Override
        public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
            super.opened(replica, machine, group);
            nodes.put(
                    replica,
                    new Node(LeaderContext.untimed(partition(machine), group), new ArrayDeque<>(), new TreeMap<>()));
        }

        @Override
        public void crashed(int replica) {
            super.crashed(replica);
            nodes.remove(replica);
        }

        @Override
        public void act(RandomGenerator random) {
            super.act(random);
            clock.advance(Duration.ofMillis(100));
            for (Node node : List.copyOf(nodes.values())) {
                highestStart = Math.max(highestStart, node.context().machine().logStartOffset());
                if (node.context().leads()) {
                    leaderOf(node)
                            .run(
                                    clock.millis(),
                                    agreed().nowMs(),
                                    random.nextInt(10) == 0 ? TierLeader.Disks.FULL : TierLeader.Disks.ROOMY);
                }
                if (!node.tasks().isEmpty() && random.nextBoolean()) {
                    node.tasks().remove().run();
                }
            }
        }

        private TierLeader leaderOf(Node node) {
            return node.byTerm()
                    .computeIfAbsent(
                            node.context().machine().leaderTerm(),
                            term -> new TierLeader(
                                    node.context(),
                                    term,
                                    TieredPartition.outside(node.tasks()::add, faults, 400, DELETION_DELAY),
                                    offset -> {},
                                    () -> {}));
        }

        @Override
        Slice read(PartitionStateMachine machine, long offset, int bytesMax) {
            evictedReads += offset < machine.localStartOffset() ? 1 : 0;
            try {
                return NotLocalException.retrying(() -> machine.read(offset, bytesMax), Runnable::run)
                        .join();
            } catch (CompletionException e) {
                assertThat(offset)
                        .as("only a lagging replica may miss an object: %s", e)
                        .isLessThan(highestStart);
                return new Slice(ByteBuffer.allocate(0), offset, offset, offset);
            }
        }

        @Override
        public void finish(List<StateMachine> machines) {
            faulty = false;
            super.finish(machines);
            Node node = nodes.values().iterator().next();
            PartitionStateMachine machine = node.context().machine();
            machine.reconfigure(
                    new ConfigBuilder(machine.config()).localRetention(null).build());
            machine.lead(Integer.MAX_VALUE);
            // Without a deletion delay, a new leader sweeps in its first run.
            new TierLeader(
                            node.context(),
                            Integer.MAX_VALUE,
                            TieredPartition.outside(Runnable::run, faults, 400, Duration.ZERO),
                            offset -> {},
                            () -> {})
                    .run(0, OptionalLong.empty(), TierLeader.Disks.ROOMY);

            ExtentTable catalogue = machine.tiers().catalogue();
            assertThat(store.names()).containsAll(names(catalogue.from(machine.logStartOffset(), Integer.MAX_VALUE)));
            assertThat(names(catalogue.from(0, Integer.MAX_VALUE))).containsAll(store.names());
        }

        private static List<String> names(List<Extent> extents) {
            return extents.stream().map(TieredPartition::nameOf).toList();
        }
    }
}
