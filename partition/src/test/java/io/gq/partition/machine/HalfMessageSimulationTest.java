package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.half.HalfState.Phase;
import io.gq.partition.state.half.PreparedRow;
import io.gq.testing.ManualClock;
import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HalfMessageSimulationTest {

    private static final int SEEDS = Integer.getInteger("gq.half.seeds", 20);

    @Test
    void shouldLetOneDecisionWinThroughCrashesAndRetention() {
        List<Workload> runs = new ArrayList<>();
        Seeds.check(SEEDS, seeds -> {
            Workload workload = new Workload();
            new SimulatedGroup(seeds.seed(), 3, workload).run(4_000);
            runs.add(workload);
        });
        assertThat(runs)
                .extracting(run -> Math.min(run.checks, Math.min(run.committed.size(), run.rolledBack.size())))
                .anyMatch(each -> each > 10);
    }

    /** Races prepares, commits, rollbacks and checks of a few ids at a time, also on deposed leaders. */
    private static final class Workload extends PartitionWorkload {

        private static final String GROUP_NAME = "shop";
        private static final String PREFIX = "half-";
        private static final CheckPolicy POLICY = new CheckPolicy(100, 100, 2);

        private record Replica(PartitionStateMachine machine, HalfMessageLeader leader) {}

        private final ManualClock clock = new ManualClock();
        private final Map<Integer, Replica> replicas = new TreeMap<>();
        private final Set<String> prepared = new HashSet<>();
        private final Set<String> rollingBack = new HashSet<>();
        private final Set<String> rolledBack = new HashSet<>();
        private final List<Map.Entry<String, Long>> committed = new ArrayList<>();
        private final Map<String, Long> read = new HashMap<>();
        private long readOffset;
        private int checks;

        Workload() {
            super(new ConfigBuilder(CONFIG)
                    .retention(new RetentionPolicy(1_500, RetentionPolicy.UNLIMITED))
                    .build());
        }

        @Override
        boolean trims() {
            return false;
        }

        @Override
        public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
            super.opened(replica, machine, group);
            PartitionStateMachine partition = partition(machine);
            partition.observe(() -> 3);
            replicas.put(
                    replica,
                    new Replica(
                            partition,
                            new HalfMessageLeader(
                                    new LeaderContext(partition, group, clock),
                                    appender(replica),
                                    PartitionMetrics.NONE)));
        }

        @Override
        public void crashed(int replica) {
            super.crashed(replica);
            replicas.remove(replica);
        }

        @Override
        public void act(RandomGenerator random) {
            replicas.values().forEach(replica -> read(replica.machine));
            super.act(random);
            clock.advance(Duration.ofMillis(random.nextInt(20)));
            for (Replica replica : List.copyOf(replicas.values())) {
                for (int i = 0; i < 3 && replica.machine.leaderTerm() != PartitionStateMachine.NOT_LEADING; i++) {
                    try {
                        var unused = request(
                                replica.leader,
                                PREFIX + ((read.size() + rolledBack.size()) * 2 + random.nextInt(40)),
                                random);
                    } catch (BrokerException rejected) {
                        // A rejection promises nothing that finish could check.
                    }
                }
            }
        }

        private CompletableFuture<?> request(HalfMessageLeader leader, String name, RandomGenerator random) {
            HalfMessageId id = new HalfMessageId(GROUP_NAME, name);
            return switch (random.nextInt(16)) {
                case 0 -> {
                    rollingBack.add(name);
                    yield leader.rollback(id).thenRun(() -> rolledBack.add(name));
                }
                case 1, 2, 3, 5, 6, 7 -> commit(leader, id);
                case 4 -> leader.offer(GROUP_NAME).thenAccept(rows -> rows.forEach(row -> answer(leader, row)));
                default ->
                    leader.prepare(
                                    id,
                                    POLICY,
                                    DelayedPartition.batch(Compression.NONE, List.of(DelayedPartition.record(name))))
                            .thenRun(() -> prepared.add(name));
            };
        }

        private void answer(HalfMessageLeader leader, PreparedRow row) {
            checks++;
            var unused = row.checks() == 0 ? leader.postpone(row.id(), 0) : commit(leader, row.id());
        }

        private CompletableFuture<Void> commit(HalfMessageLeader leader, HalfMessageId id) {
            return leader.commit(id).thenAccept(offset -> committed.add(Map.entry(id.id(), offset)));
        }

        private void read(PartitionStateMachine machine) {
            while (readOffset < machine.highWatermark()) {
                for (RecordBatch batch :
                        RecordBatches.in(machine.read(readOffset, 1_000).batches())) {
                    batch.records().forEach(record -> {
                        String value = BrokerHeaders.text(record.value());
                        if (value.startsWith(PREFIX)) {
                            assertThat(read.put(value, record.offset()))
                                    .as("an earlier offset of %s", value)
                                    .isNull();
                        }
                    });
                    readOffset = batch.nextOffset();
                }
            }
        }

        @Override
        public void finish(List<StateMachine> machines) {
            super.finish(machines);
            for (StateMachine replica : machines) {
                PartitionStateMachine machine = partition(replica);
                read(machine);
                committed.forEach(acknowledged -> assertThat(read).contains(acknowledged));
                assertThat(rolledBack).noneMatch(read::containsKey);
                for (String name : prepared) {
                    Phase phase = machine.halfMessages()
                            .state(new HalfMessageId(GROUP_NAME, name))
                            .phase();
                    assertThat(phase).as(name).isNotEqualTo(Phase.UNKNOWN);
                    assertThat(phase == Phase.COMMITTED).as(name).isEqualTo(read.containsKey(name));
                    assertThat(phase != Phase.ROLLED_BACK || rollingBack.contains(name))
                            .as("%s was not dropped by retention", name)
                            .isTrue();
                }
            }
        }
    }
}
