package io.gq.broker.tiering;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LeaderDuty;
import io.gq.controller.image.ClusterImage;
import io.gq.core.NodeId;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.leader.tier.TierLeader;
import java.util.List;
import java.util.function.Function;

/** Runs the {@link TierLeader} of a partition whose topic is or was tiered. */
final class TieringDuty implements LeaderDuty {

    private static final long TICK_MS = 1_000;

    private final HostedPartition replica;
    private final TierLeader leader;
    private final StoreGuard guard;
    private final ClockAgreement time;
    private final Function<List<NodeId>, TierLeader.Disks> disks;

    private List<NodeId> replicas = List.of();
    private boolean marked;
    private long highWatermark = -1;
    private volatile boolean idle;

    TieringDuty(
            HostedPartition replica,
            TierLeader leader,
            StoreGuard guard,
            ClockAgreement time,
            Function<List<NodeId>, TierLeader.Disks> disks) {
        this.replica = replica;
        this.leader = leader;
        this.guard = guard;
        this.time = time;
        this.disks = disks;
    }

    @Override
    public void onImage(ClusterImage image) {
        marked = !image.tiering().marker().isEmpty();
        replicas = image.group(replica.id())
                .map(group -> List.copyOf(group.partition().assignment().hosts()))
                .orElse(List.of());
    }

    @Override
    public long run(long nowMs) {
        if (!marked) {
            replica.tieringFailure(
                    "The controller has not written its marker to the object store yet; its log says why.");
            return NEVER;
        }
        if (guard.onProbation()) {
            replica.tieringFailure(guard.problem());
            return LeaderDuty.nextTick(nowMs, TICK_MS);
        }
        leader.run(nowMs, time.nowMs(), disks.apply(replicas));
        String failure = guard.mismatched() ? guard.problem() : leader.failure();
        replica.tieringFailure(failure);
        long before = highWatermark;
        highWatermark = replica.view().highWatermark();
        // Whatever becomes due by time alone can wait for the sweep of all duties.
        idle = highWatermark == before && failure.isEmpty();
        return idle ? NEVER : LeaderDuty.nextTick(nowMs, TICK_MS);
    }

    @Override
    public boolean wakesOnCommit() {
        return idle;
    }

    @Override
    public void close() {
        replica.tieringFailure("");
    }
}
