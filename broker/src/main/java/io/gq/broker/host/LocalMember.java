package io.gq.broker.host;

import io.gq.broker.peer.Mesh;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.raft.GroupReplica;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** This node as a member of its cluster: empty until it has founded or joined one. Safe for use by many threads. */
public final class LocalMember {

    private volatile @Nullable ClusterMember member;

    public void joined(ClusterMember joined) {
        member = joined;
    }

    public Optional<ClusterMember> get() {
        return Optional.ofNullable(member);
    }

    public Optional<GroupReplica> controllerReplica() {
        return get().flatMap(joined -> joined.controller().replica());
    }

    /** Completes with an image that contains every change acknowledged before the call, or fails with a retriable code. */
    public CompletableFuture<ClusterImage> latestImage() {
        return get().map(joined -> joined.metadata().confirm(0))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new BrokerException(ErrorCode.NOT_READY, "This broker has not joined its cluster yet.")));
    }

    /** Who leads the controller group, as far as this node knows. */
    public Optional<NodeId> controllerLeader() {
        return get().flatMap(joined -> joined.controller().leader());
    }

    /** The time by which records are delayed; empty while there is none to be believed. */
    public OptionalLong steadyMs() {
        ClusterMember joined = member;
        return joined == null ? OptionalLong.empty() : joined.time().steadyMs();
    }

    /** The likely wall time; empty while this node is in no cluster. */
    OptionalLong likelyMs() {
        ClusterMember joined = member;
        return joined == null
                ? OptionalLong.empty()
                : OptionalLong.of(joined.time().likelyMs());
    }

    public @Nullable Mesh mesh() {
        ClusterMember joined = member;
        return joined == null ? null : joined.mesh();
    }
}
