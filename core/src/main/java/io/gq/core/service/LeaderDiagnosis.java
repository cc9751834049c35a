package io.gq.core.service;

import java.util.Comparator;
import java.util.List;

/**
 * Explains why a partition has no leader, from the status of its replicas.
 *
 * @param healthy whether the partition has a leader that accepts writes
 * @param sentence what is missing and what to do
 */
public record LeaderDiagnosis(boolean healthy, String sentence) {

    /** A partition according to the metadata, with 0 for no leader. */
    public record Placement(int partition, int leader, List<Integer> replicas) {}

    public static LeaderDiagnosis of(String topic, Placement partition, List<ReplicaState> replicas) {
        int majority = partition.replicas().size() / 2 + 1;
        List<ReplicaState> reachable =
                replicas.stream().filter(ReplicaState::reachable).toList();
        List<ReplicaState> serving = reachable.stream()
                .filter(replica -> replica.error().isEmpty())
                .filter(replica -> !replica.role().equals("REBUILDING"))
                .toList();
        ReplicaState leader = serving.stream()
                .filter(replica -> replica.role().equals("LEADER"))
                .max(Comparator.comparingLong(ReplicaState::term))
                .orElse(null);
        if (leader != null && serving.size() >= majority) {
            return ofLeader(partition, leader, serving);
        }
        if (reachable.size() < majority) {
            return sick("nodes " + missing(partition, reachable) + " are unreachable and "
                    + replicas(majority - reachable.size()) + " more of "
                    + partition.replicas().size()
                    + " must be up for a majority: start those brokers, or repair their network");
        }
        List<ReplicaState> distrusted = reachable.stream()
                .filter(replica -> replica.role().equals("DISTRUSTED"))
                .toList();
        if (serving.size() < majority && !distrusted.isEmpty()) {
            return sick("the replicas on nodes " + nodes(distrusted)
                    + " are damaged or may have lost records (see ERROR) and cannot vote. A majority needs "
                    + replicas(majority - serving.size())
                    + " more: bring the others back. If there are none, run gq-admin recover-partitions " + topic + " "
                    + partition.partition() + " to review the remaining data and reopen the partition");
        }
        if (serving.size() < majority) {
            List<Integer> silent = missing(partition, reachable);
            List<Integer> idle = missing(partition, serving).stream()
                    .filter(node -> !silent.contains(node))
                    .toList();
            return sick("nodes " + idle + " are up, but their replicas are not serving (see ERROR)"
                    + (silent.isEmpty() ? "" : ", and nodes " + silent + " are unreachable") + ". A majority needs "
                    + replicas(majority - serving.size()) + " more: "
                    + (silent.isEmpty() ? "" : "start the unreachable brokers; ")
                    + "wait if replicas are being opened or rebuilt, otherwise check the logs of those brokers");
        }
        if (serving.stream().allMatch(ReplicaState::diskFull)) {
            return sick("the disks of nodes " + nodes(serving)
                    + " are full: free space or lower the retention, and writes will resume automatically");
        }
        long highestTerm = serving.stream().mapToLong(ReplicaState::term).max().orElse(0);
        ReplicaState furthest = serving.stream()
                .max(Comparator.comparingLong(ReplicaState::lastIndex))
                .orElseThrow();
        return sick("a majority is up (nodes " + nodes(serving) + ", term " + highestTerm
                + ") and has not elected a leader yet; node " + furthest.node() + " has the longest log, to index "
                + furthest.lastIndex()
                + ": wait one election timeout (raft.election_timeout_max), and if the term keeps"
                + " rising, check the load on these brokers and the network between them");
    }

    private static LeaderDiagnosis ofLeader(Placement partition, ReplicaState leader, List<ReplicaState> serving) {
        String head = "node " + leader.node() + " leads in term " + leader.term();
        if (leader.diskFull()) {
            return sick(head + ", but its disk is full: free space or lower the"
                    + " retention, and writes will resume automatically");
        }
        List<Integer> astray = serving.stream()
                .filter(replica -> replica.node() != leader.node() && replica.follows() != leader.node())
                .map(ReplicaState::node)
                .toList();
        if (serving.size() - astray.size() < partition.replicas().size() / 2 + 1) {
            return sick(head + ", but nodes " + astray + " do not follow it: wait one election timeout, and if"
                    + " this persists, check the network between them");
        }
        if (partition.leader() != leader.node()) {
            return sick(head + ", but the queried broker reports "
                    + (partition.leader() == 0 ? "no node" : "node " + partition.leader())
                    + " as the leader: wait for its metadata to catch up");
        }
        return new LeaderDiagnosis(true, head + ": no problem found");
    }

    private static LeaderDiagnosis sick(String sentence) {
        return new LeaderDiagnosis(false, sentence);
    }

    private static String replicas(int count) {
        return count == 1 ? "1 replica" : count + " replicas";
    }

    private static List<Integer> nodes(List<ReplicaState> replicas) {
        return replicas.stream().map(ReplicaState::node).sorted().toList();
    }

    private static List<Integer> missing(Placement partition, List<ReplicaState> there) {
        List<Integer> present = nodes(there);
        return partition.replicas().stream()
                .filter(node -> !present.contains(node))
                .sorted()
                .toList();
    }
}
