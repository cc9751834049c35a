package io.gq.controller.membership;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Roster;
import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Chooses the brokers that should vote in the controller group. */
public final class VoterSelection {

    /** The fewest voters that survive the loss of one. */
    public static final int FAULT_TOLERANT = 3;

    private VoterSelection() {}

    /**
     * Replaces voters that are draining or lost, preferring racks without a voter, and grows to three voters as soon as three brokers
     * can vote. One voter never grows to two, which would double the risk of an outage. A voter without a replacement stays, unless it
     * is draining and three remain.
     *
     * @param lost brokers that have been down for so long that they are being replaced
     * @return sorted by node id
     */
    public static List<NodeId> choose(ClusterImage image, Set<NodeId> lost) {
        Roster roster = image.roster();
        List<NodeId> chosen = new ArrayList<>(roster.voters());
        chosen.removeIf(node -> lost.contains(node) || roster.draining().contains(node));
        List<NodeId> spare = new ArrayList<>(image.availableNodes());
        spare.removeAll(roster.voters());
        int count = roster.voters().size();
        if (chosen.size() + spare.size() >= FAULT_TOLERANT) {
            count = Math.max(count, FAULT_TOLERANT);
        }
        while (chosen.size() < count && !spare.isEmpty()) {
            NodeId best = Collections.min(spare, Comparator.comparingLong(node -> sameRack(image, chosen, node)));
            spare.remove(best);
            chosen.add(best);
        }
        refill(chosen, roster.voters().stream().filter(image::isActive).toList(), count);
        refill(chosen, roster.voters(), Math.min(count, FAULT_TOLERANT));
        return chosen.stream().sorted().toList();
    }

    private static void refill(List<NodeId> chosen, List<NodeId> from, int count) {
        for (NodeId node : from) {
            if (chosen.size() < count && !chosen.contains(node)) {
                chosen.add(node);
            }
        }
    }

    private static long sameRack(ClusterImage image, List<NodeId> chosen, NodeId node) {
        String rack = image.broker(node).orElseThrow().rack();
        return chosen.stream()
                .flatMap(other -> image.broker(other).stream())
                .filter(other -> other.rack().equals(rack))
                .count();
    }
}
