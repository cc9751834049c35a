package io.gq.core.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.doctor.Inspection.ClockOffset;
import io.gq.core.doctor.Inspection.Disk;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.SecurityMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each test breaks one thing in a healthy cluster of three. */
class DoctorReportTest {

    private static final long GB = 1L << 30;
    private static final SecurityAdminService.Status ENFORCED =
            new SecurityAdminService.Status(SecurityMode.ENFORCED, SecurityMode.ENFORCED, List.of());
    private final List<Node> nodes = List.of(new Node(1), new Node(2), new Node(3));
    private final Node third = nodes.get(2);
    private List<Integer> replicas = List.of(1, 2, 3);
    private Set<Integer> fullDisks = Set.of();
    private int leader = 1;
    private boolean starting;
    private int controller = 1;
    private int level = 3;
    private Inspection.@Nullable TieringFailure tiering;

    @Test
    void shouldFindNothingInAHealthyCluster() {
        assertThat(report().checks())
                .hasSize(13)
                .allMatch(check -> check.findings().isEmpty());
        assertThat(report().status()).isEqualTo(Finding.Severity.OK);
    }

    @Test
    void shouldNotReportAPartitionThatIsElectingItsFirstLeader() {
        leader = 0;
        starting = true;
        assertThat(report().status()).isEqualTo(Finding.Severity.OK);
        starting = false;
        assertThat(report().toString()).contains("without a leader or quorum: logs-0");
    }

    @Test
    void shouldFindBadAddresses() {
        third.unreachable = List.of(new Inspection.FailedConnection(1, "raft", "b1:8001", "Connection refused"));
        assertFinds("addresses", "error", "Broker 3 cannot connect to the raft listener of broker 1 at b1:8001");
        third.respondsAs = 2;
        assertFinds("addresses", "error", "but broker 2 responds there");
        third.failure = ErrorCode.BROKER_UNAVAILABLE;
        assertFinds("addresses", "error", "Broker 3 is running, but this machine cannot reach it");
        third.failure = ErrorCode.CLUSTER_MISMATCH;
        assertFinds("addresses", "error", "Cannot use b3:9092");
        third.address = "127.0.0.1:9092";
        assertFinds("addresses", "warning", "loopback address of broker 3");
    }

    @Test
    void shouldFindClockSkewButNotMistakeLatencyForIt() {
        third.clock = new ClockOffset(3_000, 2_500);
        assertThat(report().status()).isEqualTo(Finding.Severity.OK);
        third.clock = new ClockOffset(3_000, 5);
        assertFinds("clocks", "warning", "broker 3 is 3.0 s ahead");
        third.clock = new ClockOffset(-600_000, 5);
        assertFinds("clocks", "error", "broker 3 is 600.0 s behind");
        nodes.forEach(node -> node.clock = third.clock);
        assertFinds("clocks", "warning", "that of this machine");
        assertThat(report().status()).isEqualTo(Finding.Severity.WARNING);
    }

    @Test
    void shouldFindDiskProblems() {
        third.disk = new Disk("OK", 10 * GB, 100 * GB, GB, "tmpfs");
        assertFinds("disks", "warning", "nearly full: 10240 of 102400 MB");
        assertFinds("disks", "warning", "on tmpfs");
        third.disk = new Disk("FULL", 0, 100 * GB, GB, "xfs");
        assertFinds("disks", "error", "is full");
        third.disk = new Disk("UNWRITABLE", 50 * GB, 100 * GB, GB, "xfs");
        assertFinds("disks", "error", "not writable");
    }

    @Test
    void shouldFindALackOfCpu() {
        third.cpuWaitPercent = 60;
        assertFinds("cpu", "warning", "Broker 3 lacks CPU: it waited for a processor for 60 % of the last minute.");
    }

    @Test
    void shouldFindLowFileLimits() {
        third.filesMax = 4096;
        assertFinds("files", "warning", "only 4096 files");
        third.filesMax = 1024;
        assertFinds("files", "error", "900 of at most 1024");
    }

    @Test
    void shouldFollowTheLossOfQuorum() {
        third.alive = false;
        assertFinds("quorum", "error", "is running, but broker 1 considers it down");
        third.failure = ErrorCode.BROKER_UNAVAILABLE;
        assertFinds("quorum", "error", "Broker 3 at b3:9092 is down");
        assertFinds("quorum", "warning", "alive: 2 of 3");
        assertFinds("replicas", "warning", "Under-replicated partitions: logs");
        nodes.get(1).alive = false;
        assertFinds("quorum", "error", "no quorum unless it was recovered from one replica");
        assertThat(report().toString()).doesNotContain("recover-partitions --controller");
        controller = 0;
        assertFinds("quorum", "error", "The controller has no quorum");
        assertFinds("replicas", "error", "without a leader or quorum: logs");
    }

    @Test
    void shouldFindMissingLeadersAndReplicas() {
        replicas = List.of(1, 2);
        assertFinds("replicas", "warning", "cannot survive the failure of a broker: logs");
        third.repairs = 4;
        assertFinds("replicas", "warning", "rebuilt on broker 3: 4");
        assertFinds("replicas", "error", "Distrusted replicas on broker 3: 4");
        leader = 0;
        assertThat(report().toString()).contains("gq-admin why-no-leader logs 0");
        controller = 0;
        assertFinds("quorum", "error", "has no leader");
    }

    @Test
    void shouldFindUnfinishedUpgradesAndSkipWhatOldBrokersCannotReport() {
        level = 2;
        assertFinds("versions", "warning", "feature level 2, but all brokers support 3");
        third.version = "0.2.0";
        third.failure = ErrorCode.UNSUPPORTED_VERSION;
        assertFinds("versions", "warning", "0.2.0 on broker 3; 0.3.0 on brokers 1, 2");
        assertFinds("clocks", "skipped", "the clock of broker 3");
        assertThat(report().status()).isEqualTo(Finding.Severity.WARNING);

        assertThat(report().toString()).contains("Upgrade brokers older than 0.3.0");
        fullDisks = Set.of(3);
        assertFinds("disks", "error", "broker 3 is full");
    }

    @Test
    void shouldFindPartitionsThatCannotUpload() {
        tiering = new Inspection.TieringFailure(List.of("logs-0", "logs-2"), "Cannot upload x: access denied");
        assertFinds("tiering", "error", "on broker 3 for logs-0, logs-2. Cannot upload x: access denied.");
    }

    @Test
    void shouldFindDifferingSettings() {
        third.messageSize = "64KB";
        assertFinds("settings", "warning", "max_message_size differs: 1MB on brokers 1, 2; 64KB on broker 3");
    }

    @Test
    void shouldFindABrokerWithAnotherObjectStore() {
        third.store = "s3://b";
        assertFinds("settings", "warning", "tiering.location differs: s3://a on brokers 1, 2; s3://b on broker 3");
    }

    @Test
    void shouldCompareThePeerIdentitiesInAnyOrder() {
        nodes.get(1).peers = "c, b,a";
        third.peers = "a,b,c,d";
        assertFinds("settings", "warning", "peer_identities differs: a,b,c on brokers 1, 2; a,b,c,d on broker 3");
    }

    @Test
    void shouldPassNoCheckWhenNoBrokerResponds() {
        BrokerException refused = new BrokerException(ErrorCode.BROKER_UNAVAILABLE, "connection refused");
        DoctorReport report = DoctorReport.of(
                new Survey(
                        "this machine",
                        Optional.empty(),
                        Optional.empty(),
                        Map.of(),
                        Map.of("b1:9092", refused),
                        Map.of(),
                        Set.of()),
                () -> ENFORCED);
        assertThat(report.toString()).contains("Cannot use b1:9092: connection refused");
        assertThat(report.checks()).noneMatch(check -> check.status() == Finding.Severity.OK);
        assertThat(report.status()).isEqualTo(Finding.Severity.ERROR);
    }

    private void assertFinds(String check, String severity, String problem) {
        assertThat(report().checks())
                .filteredOn(each -> each.name().equals(check))
                .flatExtracting(DoctorReport.Check::findings)
                .anyMatch(f -> f.severity().label().equals(severity)
                        && f.problem().contains(problem)
                        && !f.action().isBlank());
    }

    private DoctorReport report() {
        List<Survey.Broker> brokers = new ArrayList<>();
        Map<Integer, List<Survey.Setting>> settings = new TreeMap<>();
        Map<String, Inspection> reports = new TreeMap<>();
        Map<String, BrokerException> failures = new TreeMap<>();
        for (Node node : nodes) {
            brokers.add(new Survey.Broker(node.id, node.address, "rack" + node.id, node.alive, node.version, 3));
            if (node.failure == null) {
                reports.put(
                        node.address,
                        new Inspection(
                                node.respondsAs,
                                node.clock,
                                node.disk,
                                900,
                                node.filesMax,
                                node.repairs,
                                node.repairs,
                                node.unreachable,
                                List.of(),
                                node == third ? tiering : null,
                                node.cpuWaitPercent));
                settings.put(
                        node.id,
                        List.of(
                                new Survey.Setting("max_message_size", node.messageSize, false),
                                new Survey.Setting("tiering.location", node.store, false),
                                new Survey.Setting("peer_identities", node.peers, false)));
            } else {
                failures.put(node.address, new BrokerException(node.failure, "failed"));
            }
        }
        boolean leaderless = leader == 0 && !starting;
        Survey.Cluster cluster =
                new Survey.Cluster(1, controller, List.of(1, 2, 3), level, leaderless ? 1 : 0, brokers);
        Survey.Partition partition = new Survey.Partition(new TopicPartition("logs", 0), leaderless, replicas);
        return DoctorReport.of(
                new Survey(
                        "this machine",
                        Optional.of(cluster),
                        Optional.of(List.of(partition)),
                        reports,
                        failures,
                        settings,
                        fullDisks),
                () -> ENFORCED);
    }

    private static final class Node {
        final int id;
        int respondsAs;
        String address;
        boolean alive = true;
        String version = "0.3.0";
        String messageSize = "1MB";
        String store = "s3://a";
        String peers = "a,b,c";
        ClockOffset clock = new ClockOffset(0, 1);
        Disk disk = new Disk("OK", 50 * GB, 100 * GB, GB, "ext4");
        long filesMax = 65_536;
        int cpuWaitPercent = 25;
        int repairs;
        List<Inspection.FailedConnection> unreachable = List.of();

        @Nullable
        ErrorCode failure;

        Node(int id) {
            this.id = id;
            respondsAs = id;
            address = "b" + id + ":9092";
        }
    }
}
