package io.gq.broker.admin;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.TenantStorage;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.NodeId;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.Tenant;
import io.gq.core.service.OperationsService;
import io.gq.core.service.OperationsService.Rates;
import io.gq.core.service.Principal;
import io.gq.core.service.ReplicaState;
import io.gq.core.service.TierState;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.machine.TierStatus;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.TierInfo;
import io.gq.proto.v1.TransferLeaderRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Implements {@link OperationsService}, and authorizes each call. */
public record BrokerOperations(
        Authorizer authorizer,
        ImageHolder images,
        HostedPartitions hosted,
        ReplicaAdmin admin,
        RateHistory history,
        TenantStorage tenants,
        String clusterName,
        long startedMs,
        LongSupplier diskFreeBytes,
        LongSupplier lastScrubMs)
        implements OperationsService {

    @Override
    public long lastBackupMs(Principal principal) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return images.image().lastBackupMs();
    }

    @Override
    public TenantUsage usage(Tenant tenant) {
        return tenants.usage(tenant);
    }

    @Override
    public Status status(Principal principal) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return new Status(
                startedMs,
                diskFreeBytes.getAsLong(),
                hosted.storedBytes(),
                history.growthBytesPerS(),
                lastScrubMs.getAsLong());
    }

    @Override
    public List<Rates> rates(Principal principal) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return history.rates();
    }

    @Override
    public List<Log> logs(Principal principal, String topic) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.topic(topic));
        return images.ready().topic(topic).stream()
                .flatMap(found -> found.partitions().stream())
                .flatMap(partition -> hosted.find(partition.group()).stream())
                .filter(HostedPartition::serving)
                .map(replica -> log(principal, replica))
                .toList();
    }

    private Log log(Principal principal, HostedPartition replica) {
        PartitionView log = replica.view();
        // Read first, so that an append in between does not look like an open transaction.
        long endOffset = log.highWatermark();
        long stableOffset = Math.min(endOffset, log.lastStableOffset());
        String transactionalId = replica.transactions().open().stream()
                .min(Comparator.comparingLong(OpenTransaction::firstOffset))
                .map(OpenTransaction::transactionalId)
                .filter(id -> authorizer.allows(principal, Operation.DESCRIBE, Resource.transactionalId(id)))
                .orElse(null);
        TierStatus tiers = log.tierStatus();
        return new Log(
                replica.name().partition(),
                log.logStartOffset(),
                stableOffset,
                endOffset,
                tiers.totalBytes(),
                log.bytes(),
                tiers.remoteBytes(),
                transactionalId);
    }

    @Override
    public Map<String, Long> delayedRecords(Principal principal) {
        return hosted.all().stream()
                .filter(replica -> replica.leaderTerm() != PartitionStateMachine.NOT_LEADING && replica.delayed() > 0)
                .filter(replica -> authorizer.allows(
                        principal,
                        Operation.DESCRIBE,
                        Resource.topic(replica.name().topic())))
                .collect(Collectors.toMap(replica -> replica.name().topic(), HostedPartition::delayed, Long::sum));
    }

    @Override
    public CompletableFuture<List<ReplicaState>> replicas(Principal principal, String topic, int partition) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.topic(topic));
        return admin.describeReachable(topic, partition)
                .thenApply(found -> found.stream().map(BrokerOperations::state).toList());
    }

    private static ReplicaState state(ReplicaStatus status) {
        return new ReplicaState(
                status.getNodeId(),
                status.getRole(),
                status.getFollows(),
                status.getTerm(),
                status.getLastIndex(),
                status.getLogStartOffset(),
                status.getCatchingUp() ? -1 : status.getHighWatermark(),
                status.getBytes(),
                status.getDiskFull(),
                status.getError(),
                status.hasTier() ? tier(status.getTier()) : null);
    }

    private static TierState tier(TierInfo info) {
        return new TierState(
                info.getLocalStartOffset(),
                info.getUploadedEndOffset(),
                info.getRemoteBytes(),
                info.getUploadLagBytes(),
                info.getTotalBytes(),
                info.getHeldBy().isEmpty() ? null : new TierState.Hold(info.getHeldBy(), info.getHeldOffset()),
                info.getFailure());
    }

    @Override
    public CompletableFuture<Void> transferLeader(
            Principal principal, String topic, int partition, @Nullable NodeId to) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return admin.transferLeader(TransferLeaderRequest.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition)
                        .setToNode(to == null ? 0 : to.value())
                        .build())
                .exceptionally(failure -> {
                    throw ErrorMapping.toBrokerException(failure);
                });
    }
}
