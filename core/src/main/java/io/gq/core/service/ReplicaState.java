package io.gq.core.service;

/**
 * The status that one replica of a partition reports.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE, LEARNER, CLOSED, DAMAGED, REBUILDING, DISTRUSTED or UNREACHABLE
 * @param follows the node that it considers the leader, or 0
 * @param highWatermark -1 until the replica has caught up after a restart
 * @param error why the replica is not serving, or empty
 */
public record ReplicaState(
        int node,
        String role,
        int follows,
        long term,
        long lastIndex,
        long logStartOffset,
        long highWatermark,
        long bytes,
        boolean diskFull,
        String error) {

    public boolean reachable() {
        return !role.equals("UNREACHABLE");
    }
}
