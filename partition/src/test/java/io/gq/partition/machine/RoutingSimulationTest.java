package io.gq.partition.machine;

import static io.gq.partition.machine.RoutedPartitions.header;
import static io.gq.partition.machine.RoutedPartitions.rule;
import static io.gq.partition.machine.RoutedPartitions.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.route.Forward;
import io.gq.partition.leader.route.RouteLedger;
import io.gq.partition.leader.route.RoutePump;
import io.gq.partition.leader.route.RoutedRecords;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.route.RouteTable;
import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RoutingSimulationTest {
    private static final int SEEDS = Integer.getInteger("gq.routing.seeds", 20);

    @Test
    void shouldCopyEachRecordOnceAndInOrderThroughCrashesAndRetention() {
        List<Workload> runs = new ArrayList<>();
        Seeds.check(SEEDS, seeds -> {
            Workload workload = new Workload();
            new SimulatedGroup(seeds.seed(), 3, workload).run(2_500);
            runs.add(workload);
        });
        assertThat(runs)
                .anyMatch(run -> run.rejected > 0
                        && run.routed.counters.copied().sum() > 50
                        && run.trimmed
                        && run.routed.wanted.route().revision() > 2);
    }

    /**
     * The source is a simulated group whose deposed leaders keep pumping. Batches are delayed, reordered and lost, and so are their
     * responses; targets lose power; and the rules and partition counts change.
     */
    private static final class Workload extends PartitionWorkload {
        private record Replica(
                PartitionStateMachine machine,
                RouteLedger ledger,
                long term,
                @Nullable RoutePump pump) {}

        private record Call(Forward forward, CompletableFuture<Forward.Result> response) {}

        private final RoutedPartitions routed = new RoutedPartitions();
        private final Map<Integer, Replica> replicas = new TreeMap<>();
        private final List<Call> network = new ArrayList<>();
        private final RoutePump.Environment env = new RoutePump.Environment(
                routed.tasks::add,
                routed.scheduler,
                routed.memory,
                routed.gate,
                (forward, partitions) -> {
                    Call call = new Call(forward, new CompletableFuture<>());
                    network.add(call);
                    return call.response();
                },
                RoutedPartitions::matcher);
        private long firstOffset = -1;
        private int rejected;
        private boolean trimmed;

        Workload() {
            super(new ConfigBuilder(CONFIG)
                    .retention(new RetentionPolicy(300, RetentionPolicy.UNLIMITED))
                    .build());
            routed.wanted = revision(1);
        }

        /** Every revision sends a record to one of two topics, so that a record that is routed by two revisions appears twice. */
        private static RoutePump.Wanted revision(long revision) {
            return wanted(revision, 1 + (int) revision / 2, rule("", revision % 3 == 0 ? "a" : "b"));
        }

        @Override
        boolean trims() {
            return false;
        }

        @Override
        ByteBuffer records(int records, long timestampMs, long producerId, int baseSequence) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
            for (int i = 0; i < records; i++) {
                builder.append(
                        timestampMs, DirectQueue.bytes("k" + (baseSequence + i)), DirectQueue.bytes("v"), List.of());
            }
            return (producerId < 0 ? builder : builder.producer(producerId, (short) 0, baseSequence)).build();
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
                            new RouteLedger(
                                    new LeaderContext(partition, group, routed.scheduler.clock()), appender(replica)),
                            -1,
                            null));
        }

        @Override
        public void crashed(int replica) {
            super.crashed(replica);
            Optional.ofNullable(replicas.remove(replica)).map(Replica::pump).ifPresent(RoutePump::close);
        }

        @Override
        public void act(RandomGenerator random) {
            if (firstOffset >= 0) {
                super.act(random);
            }
            if (random.nextInt(30) == 0) {
                routed.wanted = revision(routed.wanted.route().revision() + 1);
            }
            replicas.replaceAll((id, replica) -> follow(replica));
            routed.scheduler.advance(Duration.ofMillis(random.nextInt(200)));
            routed.run();
            for (int i = random.nextInt(5); i > 0 && !network.isEmpty(); i--) {
                carry(network.remove(random.nextInt(network.size())), random);
            }
            if (random.nextInt(20) == 0) {
                routed.targets.values().forEach(CompactedPartition::crash);
                routed.ledgers.clear();
            }
        }

        private Replica follow(Replica replica) {
            if (replica.ledger().table().cursor(RoutedPartitions.ID) != null) {
                firstOffset = 0;
            }
            long term = replica.machine().leaderTerm();
            Replica next = replica;
            if (term > replica.term()) {
                Optional.ofNullable(replica.pump()).ifPresent(RoutePump::close);
                next = new Replica(
                        replica.machine(),
                        replica.ledger(),
                        term,
                        new RoutePump(env, replica.ledger(), RoutedPartitions.SOURCE, routed.wanted, routed.counters));
            }
            Optional.ofNullable(next.pump()).ifPresent(pump -> pump.configure(routed.wanted));
            return next;
        }

        private void carry(Call call, RandomGenerator random) {
            int dice = random.nextInt(12);
            if (dice < 3) {
                call.response().completeExceptionally(new BrokerException(ErrorCode.TIMEOUT, "lost"));
            }
            if (dice == 0) {
                network.add(call); // arrives after its sender has timed out
            } else if (dice > 1) {
                Forward.Result result = routed.deliver(call.forward()).join();
                rejected += result.appended() ? 0 : 1;
                call.response().complete(result);
            }
        }

        @Override
        public void finish(List<StateMachine> machines) {
            super.finish(machines);
            PartitionStateMachine source = partition(machines.get(0));
            RouteTable.Cursor cursor = source.routes().cursor(RoutedPartitions.ID);
            if (cursor == null) {
                return;
            }
            routed.wanted = revision(cursor.revision());
            replicas.replaceAll(
                    (id, replica) -> follow(new Replica(replica.machine(), replica.ledger(), -1, replica.pump())));
            for (routed.run(); !network.isEmpty(); routed.run()) {
                Call call = network.remove(0);
                call.response().complete(routed.deliver(call.forward()).join());
            }
            List<Long> all = new ArrayList<>();
            routed.targets.forEach((name, target) -> {
                List<Long> origins = RoutedPartitions.records(target.machine()).stream()
                        .map(Workload::origin)
                        .toList();
                assertThat(origins).as("order in %s", name).isSorted();
                all.addAll(origins);
            });
            assertThat(all.stream().sorted())
                    .containsExactlyElementsOf(
                            LongStream.range(0, source.highWatermark()).boxed().toList());
            trimmed = source.logStartOffset() > 0;
        }

        private static long origin(Record copy) {
            return Long.parseLong(header(copy, RoutedRecords.ORIGIN).substring("source/0/".length()));
        }
    }
}
