package io.gq.core.doctor;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.queue.UnmatchedJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What could be learned about a cluster. Any part may be missing.
 *
 * @param observer who contacted the brokers, such as "this machine"
 * @param reports by the address that was contacted
 * @param failures the addresses that returned no report
 * @param settings by broker
 * @param fullDisks brokers without a report whose disks are known to be full
 * @param unmatchedJobs by job queue
 */
public record Survey(
        String observer,
        Optional<Cluster> cluster,
        Optional<List<Partition>> partitions,
        Map<String, Inspection> reports,
        Map<String, BrokerException> failures,
        Map<Integer, List<Setting>> settings,
        Set<Integer> fullDisks,
        Optional<Map<String, List<UnmatchedJobs>>> unmatchedJobs) {

    static final String RUN_AGAIN = "Run doctor again when all brokers respond.";

    /** Describes a cluster without job queues. */
    public Survey(
            String observer,
            Optional<Cluster> cluster,
            Optional<List<Partition>> partitions,
            Map<String, Inspection> reports,
            Map<String, BrokerException> failures,
            Map<Integer, List<Setting>> settings,
            Set<Integer> fullDisks) {
        this(observer, cluster, partitions, reports, failures, settings, fullDisks, cluster.map(known -> Map.of()));
    }

    public Survey withUnmatchedJobs(Optional<Map<String, List<UnmatchedJobs>>> byQueue) {
        return new Survey(observer, cluster, partitions, reports, failures, settings, fullDisks, byQueue);
    }

    /** Whether requests to the leaders of queues would succeed without waiting for an election. */
    public boolean hasAllLeaders() {
        return cluster.filter(known -> known.controller() != 0 && known.offlinePartitions() == 0)
                .isPresent();
    }

    /**
     * @param controller 0 if it has no leader
     * @param offlinePartitions including internal ones
     */
    public record Cluster(
            int answeredBy,
            int controller,
            List<Integer> controllerVoters,
            int featureLevel,
            int offlinePartitions,
            List<Broker> brokers) {}

    /**
     * @param rack empty if it has none
     * @param version empty if it is unknown
     */
    public record Broker(int node, String address, String rack, boolean alive, String version, int featureLevel) {}

    /** @param leaderless false while a new partition elects its first leader */
    public record Partition(TopicPartition name, boolean leaderless, List<Integer> replicas) {}

    /** @param overridden whether a restart would change the value */
    public record Setting(String key, String value, boolean overridden) {}

    List<Broker> brokers() {
        return cluster.map(Cluster::brokers).orElse(List.of());
    }

    /** One report per broker, although a broker may have been contacted under several addresses. */
    SortedMap<Integer, Inspection> inspected() {
        SortedMap<Integer, Inspection> byNode = new TreeMap<>();
        reports.values().forEach(report -> byNode.put(report.node(), report));
        return byNode;
    }

    /** Whether the cluster considers the broker alive. */
    boolean alive(int node) {
        return brokers().stream().anyMatch(broker -> broker.node() == node && broker.alive());
    }

    /** Whether the broker responded to the observer, if only to reject the request. */
    boolean responded(Broker broker) {
        return inspected().containsKey(broker.node())
                || failedWith(broker, ErrorCode.UNSUPPORTED_VERSION)
                || failedWith(broker, ErrorCode.UNAUTHORIZED);
    }

    private boolean failedWith(Broker broker, ErrorCode code) {
        BrokerException failure = failures.get(broker.address());
        return failure != null && failure.code() == code;
    }

    /** Explains which brokers a check of the reports does not cover. */
    List<Finding> missingReports(String subject) {
        if (cluster.isEmpty()) {
            return missingMetadata();
        }
        Map<String, List<Integer>> byAction = new TreeMap<>();
        Set<Integer> inspected = inspected().keySet();
        for (Broker broker : brokers()) {
            if (!inspected.contains(broker.node())) {
                byAction.computeIfAbsent(howToInspect(broker), action -> new ArrayList<>())
                        .add(broker.node());
            }
        }
        return byAction.entrySet().stream()
                .map(group -> Finding.skipped(
                        "Not checked: " + subject + " of " + Finding.brokers(group.getValue()) + ".", group.getKey()))
                .toList();
    }

    private String howToInspect(Broker broker) {
        if (failedWith(broker, ErrorCode.UNSUPPORTED_VERSION)) {
            return "Upgrade brokers older than 0.3.0, or check them by hand.";
        }
        return failedWith(broker, ErrorCode.UNAUTHORIZED) ? "Run doctor with an operator's permissions." : RUN_AGAIN;
    }

    static List<Finding> missingMetadata() {
        return List.of(Finding.skipped(
                "The check is incomplete without the cluster's metadata.", "Fix the errors and run doctor again."));
    }
}
