package io.gq.broker.scaling;

import io.gq.controller.Proposal;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.proto.v1.ChangeRoster;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One term in which this broker leads the controller group. Thread-safe. */
final class LeaderTerm {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTerm.class);

    private final ScalingDuty.Environment env;
    private final GroupReplica group;
    private final long term;
    private final Map<NodeId, Long> downSinceNanos = new HashMap<>();

    LeaderTerm(ScalingDuty.Environment env, GroupReplica group, long term) {
        this.env = env;
        this.group = group;
        this.term = term;
    }

    GroupReplica group() {
        return group;
    }

    boolean isCurrent() {
        Leadership now = group.leadership();
        return now.role() == Leadership.Role.LEADER
                && now.ready()
                && now.term() == term
                && !env.stopping().getAsBoolean();
    }

    /** The brokers that have been down for {@code scaling.rereplicate_after} within this term. */
    synchronized Set<NodeId> lost(ClusterImage image) {
        long now = env.nanoClock().getAsLong();
        List<NodeId> down = image.brokers().stream()
                .filter(broker -> !broker.alive())
                .map(BrokerImage::node)
                .toList();
        downSinceNanos.keySet().retainAll(down);
        down.forEach(node -> downSinceNanos.putIfAbsent(node, now));
        Duration limit = env.config().get().scaling().rereplicateAfter();
        return down.stream()
                .filter(node -> !limit.isZero() && now - downSinceNanos.get(node) >= limit.toNanos())
                .collect(Collectors.toUnmodifiableSet());
    }

    CompletableFuture<Boolean> propose(ClusterImage image, ChangeRoster change, String description) {
        return propose(env.proposals().changeRoster(image, change), description);
    }

    /** Never forwards the command, because another leader may know better. Completes with true. */
    CompletableFuture<Boolean> propose(Proposal proposal, String description) {
        if (!isCurrent()) {
            throw new BrokerException(ErrorCode.NOT_LEADER, "Term " + term + " of the controller has ended.");
        }
        return env.controller()
                .proposeHere(proposal.command())
                .thenCompose(reply -> env.images().await(reply.getImageVersion()))
                .thenApply(image -> {
                    LOG.info("{}", description);
                    return true;
                });
    }
}
