package io.gq.broker.schedules;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.ReplicaClient;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.backup.PauseGate;
import io.gq.partition.leader.delay.Firings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Sends the firings of named schedules to the leader of their partition, which may be this broker. */
public record FiringRouter(
        ImageHolder images,
        LeaderTable leaders,
        Predicate<NodeId> diskFull,
        ReplicaClient replicas,
        PauseGate pauseGate,
        Duration timeout)
        implements Firings.Sender {

    @Override
    public CompletableFuture<List<Long>> send(GroupId source, int partition, Firings firings) {
        // Otherwise a backup could hold a firing's confirmation without the firing.
        return pauseGate.run(() -> sendNow(source, partition, firings));
    }

    private CompletableFuture<List<Long>> sendNow(GroupId source, int partition, Firings firings) {
        Optional<GroupId> target = images.image()
                .group(source)
                .map(group -> group.topic().partitions())
                .filter(all -> partition < all.size())
                .map(all -> all.get(partition).group());
        return target.flatMap(leaders::leaderOf)
                .map(LeaderTable.Leader::node)
                .filter(diskFull.negate())
                .map(leader -> replicas.appendFirings(leader, target.orElseThrow(), firings, timeout))
                .orElseGet(() -> CompletableFuture.failedFuture(new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        "Partition " + partition + " has no leader that accepts writes.")));
    }
}
