package io.gq.core.doctor;

import io.gq.core.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks that the controller and the partitions survive the loss of a rack. A cluster without racks passes. */
final class RackCheck {

    private static final int REDUNDANT = 3;
    private static final String ADD_RACKS = "Run brokers in at least three racks, then ";

    private RackCheck() {}

    static List<Finding> racks(Survey survey) {
        if (survey.cluster().isEmpty()) {
            return Survey.missingMetadata();
        }
        Map<Integer, String> racks = new HashMap<>();
        List<Integer> unplaced = new ArrayList<>();
        for (Survey.Broker broker : survey.brokers()) {
            if (broker.rack().isEmpty()) {
                unplaced.add(broker.node());
            } else {
                racks.put(broker.node(), broker.rack());
            }
        }
        if (racks.isEmpty()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        if (!unplaced.isEmpty()) {
            findings.add(Finding.warning(
                    "No rack is set on " + Finding.brokers(unplaced) + ", unlike on the others.",
                    "Set rack on every broker, then run gq-admin rebalance."));
        }
        boolean enoughRacks = Set.copyOf(racks.values()).size() >= REDUNDANT;
        findings.addAll(controller(survey.cluster().get().controllerVoters(), racks, enoughRacks));
        findings.addAll(survey.partitions()
                .map(all -> partitions(all, racks, enoughRacks))
                .orElseGet(Survey::missingMetadata));
        return findings;
    }

    private static List<Finding> controller(List<Integer> voters, Map<Integer, String> racks, boolean enoughRacks) {
        return criticalRack(voters, racks).stream()
                .map(rack -> Finding.warning(
                        "The controller loses its majority if rack " + rack + " fails, which has its voters "
                                + Finding.list(in(rack, voters, racks)) + ".",
                        (enoughRacks ? "Drain" : ADD_RACKS + "drain")
                                + " one of these brokers, so that its vote moves to another rack, and undrain it."))
                .toList();
    }

    private static List<Finding> partitions(
            List<Survey.Partition> partitions, Map<Integer, String> racks, boolean enoughRacks) {
        Map<String, List<TopicPartition>> byRack = new TreeMap<>();
        for (Survey.Partition partition : partitions) {
            criticalRack(partition.replicas(), racks)
                    .ifPresent(rack -> byRack.computeIfAbsent(rack, key -> new ArrayList<>())
                            .add(partition.name()));
        }
        return byRack.entrySet().stream()
                .map(rack -> Finding.warning(
                        "Partitions that lose their majority if rack " + rack.getKey() + " fails: "
                                + Finding.list(rack.getValue()) + ".",
                        (enoughRacks ? "Run" : ADD_RACKS + "run") + " gq-admin rebalance."))
                .toList();
    }

    /** Groups of fewer than three members survive no failure at all, which {@link RedundancyChecks} reports. */
    private static Optional<String> criticalRack(List<Integer> members, Map<Integer, String> racks) {
        if (members.size() < REDUNDANT) {
            return Optional.empty();
        }
        return members.stream()
                .filter(racks::containsKey)
                .map(racks::get)
                .filter(rack -> 2 * in(rack, members, racks).size() >= members.size())
                .findFirst();
    }

    private static List<Integer> in(String rack, List<Integer> members, Map<Integer, String> racks) {
        return members.stream().filter(node -> rack.equals(racks.get(node))).toList();
    }
}
