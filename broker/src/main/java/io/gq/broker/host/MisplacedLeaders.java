package io.gq.broker.host;

import io.gq.broker.host.PreferredLeaderMover.MisplacedLeader;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.ReplicaClient;
import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Finds the partitions that this broker leads although their preferred leader is another one. Not thread-safe. */
public final class MisplacedLeaders implements Supplier<List<MisplacedLeader>> {

    private final NodeId self;
    private final ImageHolder images;
    private final HostedPartitions hosted;
    private final ReplicaClient replicas;
    private final QuietScan scan;
    private boolean none;

    public MisplacedLeaders(
            NodeId self, ImageHolder images, LeaderTable leaders, HostedPartitions hosted, ReplicaClient replicas) {
        this.self = self;
        this.images = images;
        this.hosted = hosted;
        this.replicas = replicas;
        this.scan = new QuietScan(images, leaders, hosted);
    }

    @Override
    public List<MisplacedLeader> get() {
        if (!scan.isDue(none)) {
            return List.of();
        }
        List<MisplacedLeader> misplaced = new ArrayList<>();
        for (HostedPartition partition : hosted.all()) {
            if (partition.leadsReady()) {
                HostedMisplacedLeader.preferred(images.image(), partition)
                        .filter(preferred -> !preferred.equals(self))
                        .ifPresent(preferred ->
                                misplaced.add(new HostedMisplacedLeader(partition, preferred, images, replicas)));
            }
        }
        none = misplaced.isEmpty();
        return misplaced;
    }
}
