package io.gq.chaos;

import io.gq.core.TopicPartition;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Stops the load before a fault, so that the fault strikes Raft groups that have suspended their heartbeats and election timers. If it
 * stops one broker, the others must elect new leaders although no write prompts them. Used by the nemesis' thread.
 */
final class IdlePeriods {

    /** Several heartbeat intervals, after one of which a group is suspended. */
    private static final Duration QUIET = Duration.ofSeconds(3);
    /** The queue writes to the partitions until its last retries and leases have ended. */
    private static final Duration SETTLE = Duration.ofSeconds(40);

    private static final Duration ELECTION = Duration.ofSeconds(30);
    private static final Set<FaultKind> STOP_ONE_BROKER =
            EnumSet.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.POWER_LOSS);
    private static final Set<FaultKind> NEED_WRITES = EnumSet.of(
            FaultKind.KILL_ALL_UNSYNCED,
            FaultKind.SYNC_FAILED_ALL,
            FaultKind.RESTORE,
            FaultKind.PAUSE_KILL,
            FaultKind.CONTROLLER_QUORUM,
            FaultKind.PARTITION_QUORUM);

    private final Testbed testbed;
    private final Victims victims;
    private final List<PartitionInfo> partitions;
    private final CheckResult.Builder result = new CheckResult.Builder();
    private int periods;

    IdlePeriods(Testbed testbed, Victims victims) {
        this.testbed = testbed;
        this.victims = victims;
        this.partitions = new Topics(testbed.cluster()).info(ChaosRun.TOPIC).getPartitionsList();
    }

    /** Returns the fault with an idle period before it, unless it needs writes. */
    Fault before(FaultKind kind, Fault fault) {
        return NEED_WRITES.contains(kind) ? fault : new IdleFault(kind, fault);
    }

    private final class IdleFault implements Fault {
        private final FaultKind kind;
        private final Fault fault;
        private boolean idle;

        IdleFault(FaultKind kind, Fault fault) {
            this.kind = kind;
            this.fault = fault;
        }

        @Override
        public void prepare() {
            testbed.pace().idle(true);
            idle = Pause.until(SETTLE, IdlePeriods.this::staysQuiet);
            testbed.pace().idle(idle);
        }

        @Override
        public String inject(RandomGenerator random) throws NotInjectedException {
            String detail = fault.inject(random);
            if (!idle) {
                return detail + ", not idle";
            }
            periods++;
            if (STOP_ONE_BROKER.contains(kind)) {
                awaitLeaders(kind.label() + " of " + detail);
            }
            testbed.pace().idle(random.nextBoolean()); // writes resume either under the fault or after it
            return detail + ", while idle";
        }

        @Override
        public void heal() {
            try {
                fault.heal();
            } finally {
                testbed.pace().idle(false);
            }
        }
    }

    private boolean staysQuiet() {
        try {
            List<Long> before = lastIndexes();
            Pause.of(QUIET);
            return new Recovery(testbed).whole() && before.equals(lastIndexes());
        } catch (StatusRuntimeException e) {
            return false; // a broker is still starting after the previous fault
        }
    }

    private List<Long> lastIndexes() {
        List<Long> indexes = new ArrayList<>();
        for (PartitionInfo partition : partitions) {
            partition
                    .getReplicasList()
                    .forEach(node -> indexes.add(status(node, partition).getLastIndex()));
        }
        return indexes;
    }

    private void awaitLeaders(String fault) {
        if (Pause.until(ELECTION, () -> partitions.stream().allMatch(this::hasLeader))) {
            return;
        }
        partitions.stream()
                .filter(partition -> !hasLeader(partition))
                .forEach(partition -> result.add(
                        FindingKind.STALLED_WITH_QUORUM,
                        new TopicPartition(ChaosRun.TOPIC, partition.getPartition()),
                        -1,
                        "The idle partition has no leader " + ELECTION.toSeconds() + " s after the " + fault + "."));
    }

    private boolean hasLeader(PartitionInfo partition) {
        try {
            return partition.getReplicasList().stream()
                    .filter(node -> !victims.isTaken(node))
                    .anyMatch(node -> status(node, partition).getRole().equals("LEADER"));
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private ReplicaStatus status(int node, PartitionInfo partition) {
        try (RawClient client = testbed.broker(node).connect()) {
            return client.replica(partition.getGroupId(), false);
        }
    }

    CheckResult finish() {
        result.expectSome("faults in an idle period", periods);
        return result.build();
    }
}
