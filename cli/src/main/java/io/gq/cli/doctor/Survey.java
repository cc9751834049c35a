package io.gq.cli.doctor;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.BrokerDescription;
import io.gq.client.admin.BrokerInspection;
import io.gq.client.admin.BrokerSettings;
import io.gq.client.admin.ClusterDescription;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * What could be learned about a cluster. Any part may be missing.
 *
 * @param reports by the address that was contacted
 * @param failures the addresses that returned no report
 * @param fullDisks brokers without a report whose disks are known to be full
 */
record Survey(
        Optional<ClusterDescription> cluster,
        Optional<List<TopicDescription>> topics,
        Map<String, BrokerInspection> reports,
        Map<String, GqException> failures,
        List<BrokerSettings> settings,
        Set<Integer> fullDisks) {

    static final String RUN_AGAIN = "Run doctor again when all brokers respond.";

    static Survey collect(Admin admin, List<BrokerAddress> bootstrap) {
        Optional<ClusterDescription> cluster = attempt(admin::describeCluster);
        Set<String> addresses = new TreeSet<>();
        bootstrap.forEach(address -> addresses.add(address.toString()));
        cluster.ifPresent(known -> known.brokers().forEach(broker -> addresses.add(broker.address())));
        Map<String, BrokerInspection> reports = new TreeMap<>();
        Map<String, GqException> failures = new TreeMap<>();
        Map<String, CompletableFuture<BrokerInspection>> pending = new TreeMap<>();
        for (String address : addresses) {
            try {
                pending.put(address, admin.inspect(BrokerAddress.parse(address)));
            } catch (IllegalArgumentException e) {
                failures.put(
                        address,
                        new GqException(ErrorCode.INVALID_CONFIG, "it advertises no valid address for this listener"));
            }
        }
        pending.forEach((address, report) -> {
            try {
                reports.put(address, report.join());
            } catch (CompletionException e) {
                failures.put(address, (GqException) Objects.requireNonNull(e.getCause()));
            }
        });
        List<Integer> nodes =
                reports.values().stream().map(BrokerInspection::node).distinct().toList();
        List<BrokerSettings> settings = nodes.isEmpty()
                ? List.of()
                : attempt(() -> admin.describeConfig(nodes)).orElse(List.of());
        Optional<List<TopicDescription>> topics = cluster.flatMap(known -> attempt(admin::listTopics));
        Set<Integer> fullDisks = new TreeSet<>();
        for (BrokerDescription broker : cluster.map(ClusterDescription::brokers).orElse(List.of())) {
            if (broker.alive()
                    && !nodes.contains(broker.node())
                    && (broker.diskFull() || replicaReportsFullDisk(admin, topics.orElse(List.of()), broker.node()))) {
                fullDisks.add(broker.node());
            }
        }
        return new Survey(cluster, topics, reports, failures, settings, fullDisks);
    }

    /** Before 0.3.0, a full disk shows only in the status of a replica. */
    private static boolean replicaReportsFullDisk(Admin admin, List<TopicDescription> topics, int node) {
        for (TopicDescription topic : topics) {
            for (PartitionDescription partition : topic.partitions()) {
                if (partition.replicas().contains(node)) {
                    return attempt(() -> admin.describeTopic(topic.name(), List.of(partition.partition()))).stream()
                            .flatMap(details -> details.replicas().stream())
                            .anyMatch(replica -> replica.node() == node && replica.diskFull());
                }
            }
        }
        return false;
    }

    /** The checks report what is missing. A lack of permission says nothing about the cluster's health. */
    private static <T> Optional<T> attempt(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (GqException e) {
            if (e.code() == ErrorCode.UNAUTHORIZED || e.code() == ErrorCode.UNAUTHENTICATED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    List<BrokerDescription> brokers() {
        return cluster.map(ClusterDescription::brokers).orElse(List.of());
    }

    /** One report per broker, although a broker may have been contacted under several addresses. */
    SortedMap<Integer, BrokerInspection> inspected() {
        SortedMap<Integer, BrokerInspection> byNode = new TreeMap<>();
        reports.values().forEach(report -> byNode.put(report.node(), report));
        return byNode;
    }

    /** Whether the cluster considers the broker alive. */
    boolean alive(int node) {
        return brokers().stream().anyMatch(broker -> broker.node() == node && broker.alive());
    }

    /** Whether the broker responded to this machine, if only to reject the request. */
    boolean responded(BrokerDescription broker) {
        return inspected().containsKey(broker.node())
                || failedWith(broker, ErrorCode.UNSUPPORTED_VERSION)
                || failedWith(broker, ErrorCode.UNAUTHORIZED);
    }

    private boolean failedWith(BrokerDescription broker, ErrorCode code) {
        GqException failure = failures.get(broker.address());
        return failure != null && failure.code() == code;
    }

    /** Explains which brokers a check of the reports does not cover. */
    List<Finding> missingReports(String subject) {
        if (cluster.isEmpty()) {
            return missingMetadata();
        }
        Map<String, List<Integer>> byAction = new TreeMap<>();
        Set<Integer> inspected = inspected().keySet();
        for (BrokerDescription broker : brokers()) {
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

    private String howToInspect(BrokerDescription broker) {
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
