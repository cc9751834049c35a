package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.load.LoadProposer;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.load.RowTranslation;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.table.Row;
import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LoadSimulationTest {

    @Test
    void shouldLoadTheSameLogAndTablesThroughCrashesAndRacingLoaders() {
        List<Workload> runs = new ArrayList<>();
        Seeds.check(Integer.getInteger("gq.load.seeds", 20), seeds -> {
            Workload workload = new Workload();
            new SimulatedGroup(seeds.seed(), 3, workload).run(2_500);
            runs.add(workload);
        });
        assertThat(runs).anyMatch(run -> run.completed);
    }

    /** Every replica runs a loader, which trusts that replica's possibly outdated progress and repeats its requests. */
    private static final class Workload extends PartitionWorkload {

        private static final int BATCHES = 25;

        private final DirectQueue source = new DirectQueue(3);
        private final Map<Integer, LoadProposer> loaders = new TreeMap<>();
        private final List<Row> rows;
        private long acknowledgedEnd;
        private boolean completed;

        Workload() {
            super(new ConfigBuilder(CONFIG).loading(true).build());
            source.append(BATCHES, 2);
            source.acknowledge(source.lease("a", 3));
            for (int i = 0; i < 6; i++) {
                source.lease("worker" + i, 2);
            }
            rows = LoadedPartition.rowsOf(source.group);
        }

        @Override
        public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
            super.opened(replica, machine, group);
            partition(machine).observe(() -> 3);
            loaders.put(
                    replica,
                    new LoadProposer(
                            new LeaderContext(partition(machine), group, source.clock),
                            appender(replica),
                            Runnable::run));
        }

        @Override
        public void crashed(int replica) {
            super.crashed(replica);
            loaders.remove(replica);
        }

        @Override
        public void act(RandomGenerator random) {
            for (LoadProposer loader : List.copyOf(loaders.values())) {
                LoadProposer.Progress progress = loader.progress();
                if (progress.endOffset() < 2 * BATCHES) {
                    for (int i = 0; i < 3; i++) {
                        append(loader, Math.max(0, progress.endOffset() + 2L * random.nextInt(-1, 4)));
                    }
                } else {
                    int from = (int) Math.min(rows.size(), Math.max(0, progress.rows() + random.nextInt(-1, 2)));
                    int to = Math.min(rows.size(), from + 2);
                    var unused = loader.putRows(
                                    new RowTranslation.SourceRows(
                                            2 * BATCHES,
                                            from,
                                            LoadedPartition.frame(rows.subList(from, to)),
                                            to == rows.size(),
                                            Map.of()),
                                    LoadedPartition.TOPIC)
                            .thenRun(() -> completed |= to == rows.size());
                }
            }
        }

        private void append(LoadProposer loader, long offset) {
            if (offset < 2 * BATCHES) {
                ByteBuffer batch = LoadedPartition.join(
                        List.of(source.group.machine.read(offset, 1).batches()));
                var unused = loader.append(new LoadProposer.Records(offset, batch, offset + 2))
                        .thenRun(() -> acknowledgedEnd = Math.max(acknowledgedEnd, offset + 2));
            }
        }

        @Override
        public void finish(List<StateMachine> machines) {
            for (StateMachine replica : machines) {
                PartitionStateMachine machine = partition(replica);
                assertThat(machine.highWatermark()).isGreaterThanOrEqualTo(acknowledgedEnd);
                assertThat(KeyedLog.read(machine, 0))
                        .isEqualTo(KeyedLog.read(source.group.machine, 0).headMap(machine.highWatermark()));
                if (completed) {
                    assertThat(machine.queues()
                                    .read(
                                            RowTranslation.queueId(DirectQueue.ID, LoadedPartition.TOPIC),
                                            queue -> List.of(
                                                    queue.firstUnsettled(),
                                                    queue.leasedRecords(),
                                                    queue.head().count(Delivery.State.READY))))
                            .contains(List.of(3L, 0L, 12L));
                }
            }
        }
    }
}
