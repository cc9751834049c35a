package io.gq.broker.host;

import io.gq.broker.peer.OwnClaims;
import io.gq.broker.peer.OwnClaims.Claim;
import io.gq.core.GroupId;
import io.gq.core.replication.Leadership;
import io.gq.raft.GroupReplica;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The partitions and the controller, as far as this broker leads them. Thread-safe. */
public record HostedClaims(HostedPartitions hosted, LocalMember member) implements OwnClaims.Source {

    @Override
    public Map<GroupId, Claim> all() {
        Map<GroupId, Claim> claims = new HashMap<>();
        for (HostedPartition partition : hosted.all()) {
            claim(partition).ifPresent(claim -> claims.put(partition.id(), claim));
        }
        member.controllerReplica()
                .ifPresent(controller -> claim(controller).ifPresent(claim -> claims.put(controller.id(), claim)));
        return claims;
    }

    @Override
    public Optional<Claim> find(GroupId group) {
        Optional<HostedPartition> partition = hosted.find(group);
        return partition.isPresent()
                ? claim(partition.get())
                : member.controllerReplica()
                        .filter(controller -> controller.id().equals(group))
                        .flatMap(HostedClaims::claim);
    }

    private static Optional<Claim> claim(HostedPartition partition) {
        long term = partition.leaderTerm();
        return partition.leadsReady() && partition.serving() && partition.leaderTerm() == term
                ? Optional.of(new Claim(term, partition.view().highWatermark()))
                : Optional.empty();
    }

    private static Optional<Claim> claim(GroupReplica controller) {
        Leadership leadership = controller.leadership();
        return leadership.role() == Leadership.Role.LEADER && leadership.ready()
                ? Optional.of(new Claim(leadership.term(), 0))
                : Optional.empty();
    }
}
