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
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.doctor.Inspection;
import io.gq.core.doctor.Survey;
import io.gq.core.queue.UnmatchedJobs;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Surveys a cluster from this machine, by contacting each broker as a client would. */
final class ClientSurvey {

    private ClientSurvey() {}

    static Survey collect(Admin admin, List<BrokerAddress> bootstrap) {
        Optional<ClusterDescription> cluster = attempt(admin::describeCluster);
        Set<String> addresses = new TreeSet<>();
        bootstrap.forEach(address -> addresses.add(address.toString()));
        cluster.ifPresent(known -> known.brokers().forEach(broker -> addresses.add(broker.address())));

        Map<String, Inspection> reports = new TreeMap<>();
        Map<String, BrokerException> failures = new TreeMap<>();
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
                reports.put(address, inspection(report.join()));
            } catch (CompletionException e) {
                failures.put(address, (GqException) Objects.requireNonNull(e.getCause()));
            }
        });

        List<Integer> nodes =
                reports.values().stream().map(Inspection::node).distinct().toList();
        Map<Integer, List<Survey.Setting>> settings = nodes.isEmpty() ? Map.of() : settings(admin, nodes);
        Optional<List<TopicDescription>> topics = cluster.flatMap(known -> attempt(admin::lastKnownTopics));
        Set<Integer> fullDisks = new TreeSet<>();
        for (BrokerDescription broker : cluster.map(ClusterDescription::brokers).orElse(List.of())) {
            if (broker.alive()
                    && !nodes.contains(broker.node())
                    && (broker.diskFull() || replicaReportsFullDisk(admin, topics.orElse(List.of()), broker.node()))) {
                fullDisks.add(broker.node());
            }
        }
        return new Survey(
                "this machine",
                cluster.map(ClientSurvey::cluster),
                topics.map(ClientSurvey::partitions),
                reports,
                failures,
                settings,
                fullDisks);
    }

    /** Returns nothing if a queue cannot be examined. */
    static Optional<Map<String, List<UnmatchedJobs>>> unmatchedJobs(Queues queues) {
        try {
            Map<String, List<UnmatchedJobs>> byQueue = new TreeMap<>();
            queues.list().stream()
                    .filter(QueueDescription::jobs)
                    .forEach(queue -> byQueue.put(queue.name(), queues.unmatchedJobs(queue.name())));
            return Optional.of(byQueue);
        } catch (GqException e) {
            return Optional.empty();
        }
    }

    private static Map<Integer, List<Survey.Setting>> settings(Admin admin, List<Integer> nodes) {
        return attempt(() -> admin.describeConfig(nodes)).orElse(List.of()).stream()
                .collect(Collectors.toMap(
                        BrokerSettings::node,
                        broker -> broker.settings().stream()
                                .map(setting ->
                                        new Survey.Setting(setting.key(), setting.value(), setting.overridden()))
                                .toList()));
    }

    private static Survey.Cluster cluster(ClusterDescription cluster) {
        return new Survey.Cluster(
                cluster.answeredBy(),
                cluster.controller(),
                cluster.controllerVoters(),
                cluster.featureLevel(),
                cluster.offlinePartitions(),
                cluster.brokers().stream()
                        .map(broker -> new Survey.Broker(
                                broker.node(),
                                broker.address(),
                                broker.rack(),
                                broker.alive(),
                                broker.version(),
                                broker.featureLevel()))
                        .toList());
    }

    private static List<Survey.Partition> partitions(List<TopicDescription> topics) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new Survey.Partition(
                                new TopicPartition(topic.name(), partition.partition()),
                                partition.leader() == 0 && !partition.starting(),
                                partition.replicas())))
                .toList();
    }

    private static Inspection inspection(BrokerInspection report) {
        BrokerInspection.Disk disk = report.disk();
        BrokerInspection.TieringFailure tiering = report.tiering();
        return new Inspection(
                report.node(),
                new Inspection.ClockOffset(
                        report.clock().aheadMs(), report.clock().uncertaintyMs()),
                new Inspection.Disk(
                        disk.state(), disk.freeBytes(), disk.totalBytes(), disk.reserveBytes(), disk.fileSystem()),
                report.filesOpen(),
                report.filesMax(),
                report.replicasRebuilding(),
                report.replicasDistrusted(),
                report.unreachable().stream()
                        .map(failed -> new Inspection.FailedConnection(
                                failed.node(), failed.listener(), failed.address(), failed.cause()))
                        .toList(),
                report.corruptReplicas(),
                tiering == null ? null : new Inspection.TieringFailure(tiering.partitions(), tiering.cause()),
                report.cpuWaitPercent());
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
}
