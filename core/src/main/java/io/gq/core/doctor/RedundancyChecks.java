package io.gq.core.doctor;

import io.gq.core.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks that the controller and the partitions are available and can survive a failure. */
final class RedundancyChecks {

    private static final int REDUNDANT = 3;
    private static final String RESTORE_QUORUM =
            "Start a majority of the controllers (all of them for a new cluster), and delete no"
                    + " data directory. If they are running and connected, run"
                    + " gq-admin recover-partitions --controller --dry-run.";

    private RedundancyChecks() {}

    static List<Finding> quorum(Survey survey) {
        if (survey.cluster().isEmpty()) {
            return List.of(Finding.error("No broker returned the cluster's metadata.", RESTORE_QUORUM));
        }
        Survey.Cluster cluster = survey.cluster().get();
        List<Finding> findings = new ArrayList<>();
        for (Survey.Broker broker : cluster.brokers()) {
            if (!broker.alive()) {
                String subject = "Broker " + broker.node() + " at " + broker.address();
                findings.add(
                        survey.responded(broker)
                                ? Finding.error(
                                        subject + " is running, but broker " + cluster.answeredBy()
                                                + " considers it down.",
                                        "Unless it has just started, check the network and TLS between the brokers.")
                                : Finding.error(
                                        subject + " is down.",
                                        "Check its log, and start it with the same data directory."));
            }
        }
        int voters = cluster.controllerVoters().size();
        int majority = voters / 2 + 1;
        long alive = cluster.controllerVoters().stream().filter(survey::alive).count();
        String count = " (voters alive: " + alive + " of " + voters + ", needed: " + majority + ").";
        if (alive < majority && cluster.controller() != 0) {
            findings.add(Finding.error(
                    "Broker " + cluster.controller()
                            + " leads the controller, but it has no quorum unless it was recovered from one replica"
                            + count,
                    "Start the other voters. One whose disk is lost needs an empty data directory."));
        } else if (cluster.controller() == 0) {
            findings.add(Finding.error(
                    "The controller has no " + (alive < majority ? "quorum" : "leader") + count, RESTORE_QUORUM));
        } else if (alive == majority) {
            findings.add(Finding.warning(
                    "The controller cannot survive the failure of a voter" + count,
                    voters < REDUNDANT
                            ? "Run three or five controller voters in production."
                            : "Restart no other broker until all voters are back."));
        }
        return findings;
    }

    static List<Finding> replicas(Survey survey) {
        List<Finding> findings = new ArrayList<>(
                survey.partitions().map(all -> placement(survey, all)).orElseGet(Survey::missingMetadata));
        survey.inspected().forEach((node, report) -> {
            if (!report.corruptReplicas().isEmpty()) {
                findings.add(
                        Finding.error(
                                "Corrupt replicas on broker " + node + ": " + Finding.list(report.corruptReplicas())
                                        + ".",
                                "They are rebuilt once the other replicas are a majority. If there are none, restore the topic from a backup."));
            }
            if (report.replicasDistrusted() > 0) {
                findings.add(Finding.error(
                        "Distrusted replicas on broker " + node + ": " + report.replicasDistrusted() + ".",
                        "If they do not rejoin within minutes, run gq-admin recover-partitions --dry-run."));
            }
            if (report.replicasRebuilding() > 0) {
                findings.add(Finding.warning(
                        "Replicas being rebuilt on broker " + node + ": " + report.replicasRebuilding() + ".",
                        "Postpone restarts until they have caught up."));
            }
        });
        if (survey.partitions().isPresent()) {
            findings.addAll(survey.missingReports("the repairs in progress"));
        }
        return findings;
    }

    private static List<Finding> placement(Survey survey, List<Survey.Partition> partitions) {
        List<TopicPartition> offline = new ArrayList<>();
        List<TopicPartition> degraded = new ArrayList<>();
        Set<String> fragile = new TreeSet<>();
        for (Survey.Partition partition : partitions) {
            int replicas = partition.replicas().size();
            long alive = partition.replicas().stream().filter(survey::alive).count();
            if (partition.leaderless() || alive <= replicas / 2) {
                offline.add(partition.name());
            } else if (alive < replicas) {
                degraded.add(partition.name());
            }
            if (replicas < REDUNDANT) {
                fragile.add(partition.name().topic());
            }
        }
        List<Finding> findings = new ArrayList<>();
        int leaderless = survey.cluster().map(Survey.Cluster::offlinePartitions).orElse(0);
        if (!offline.isEmpty()) {
            findings.add(Finding.error(
                    "Partitions without a leader or quorum: " + Finding.list(offline) + ".",
                    "Run gq-admin why-no-leader " + offline.get(0).topic() + " "
                            + offline.get(0).partition() + " for the cause."));
        } else if (leaderless > 0) {
            findings.add(Finding.error(
                    "Partitions without a leader, including internal ones: " + leaderless + ".",
                    "Start the brokers that are down, or run gq-admin recover-partitions --dry-run."));
        }
        if (!degraded.isEmpty()) {
            findings.add(Finding.warning(
                    "Under-replicated partitions: " + Finding.list(degraded) + ".",
                    "Start or replace the brokers that are down."));
        }
        if (!fragile.isEmpty()) {
            findings.add(Finding.warning(
                    "Topics that cannot survive the failure of a broker: " + Finding.list(fragile) + ".",
                    (survey.brokers().size() < REDUNDANT ? "Grow the cluster to three brokers, then run" : "Run")
                            + " gq-admin set-replicas TOPIC 3 for topics with important data."));
        }
        return findings;
    }
}
