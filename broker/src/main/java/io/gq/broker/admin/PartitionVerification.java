package io.gq.broker.admin;

import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.service.Router;
import io.gq.controller.image.PartitionImage;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.MarkTablesRequest;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.VerifyPartitionRequest;
import io.gq.proto.v1.VerifyPartitionResponse;
import io.gq.proto.v1.VerifyReplicaRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Has the replicas of a partition read all that they hold. First each says how far it is; then all make a digest over what every one of
 * them holds as committed, so that the digests can be compared. Their tables are compared at a marker in the log.
 * While a replica is being compacted, the digests cover only the part of the log above the compacted one.
 * Safe for use by many threads.
 */
public final class PartitionVerification {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration MARKER_TIMEOUT = Duration.ofSeconds(5);
    private static final int ATTEMPTS = 3;
    private static final Set<String> WHOLE = Set.of("LEADER", "FOLLOWER", "CANDIDATE", "LEARNER");

    private enum ObjectScope {
        NONE,
        LISTING,
        CONTENTS
    }

    private final Router router;
    private final ReplicaClient replicas;
    private final RandomGenerator random;

    public PartitionVerification(Router router, ReplicaClient replicas, RandomGenerator random) {
        this.router = router;
        this.replicas = replicas;
        this.random = random;
    }

    /** Completes when every replica has answered, or said why it cannot. */
    public CompletableFuture<VerifyPartitionResponse> verify(VerifyPartitionRequest request) {
        PartitionImage partition =
                Router.partition(router.topic(TopicSpec.named(request.getTopic())), request.getPartition());
        Duration timeout = request.getTimeoutMs() == 0 ? TIMEOUT : Duration.ofMillis(request.getTimeoutMs());
        return verifyComparably(
                partition, 0, request.getReadObjects() ? ObjectScope.CONTENTS : ObjectScope.LISTING, timeout, ATTEMPTS);
    }

    private CompletableFuture<VerifyPartitionResponse> verifyComparably(
            PartitionImage partition, long fromMin, ObjectScope objects, Duration timeout, int attempts) {
        return verifyFrom(partition, fromMin, objects, timeout).thenCompose(response -> {
            List<ReplicaVerification> read = response.getReplicasList().stream()
                    .filter(replica -> !replica.getDigest().isEmpty())
                    .toList();
            long cleanTo = read.stream()
                    .mapToLong(ReplicaVerification::getCleanTo)
                    .max()
                    .orElse(0);
            // A replica that has evicted or deleted records since it reported its start left them out of its digest.
            long start = read.stream()
                    .mapToLong(ReplicaVerification::getStartOffset)
                    .max()
                    .orElse(0);
            boolean sameStart = start <= response.getFromOffset()
                    || read.stream()
                                    .map(ReplicaVerification::getDigest)
                                    .distinct()
                                    .count()
                            == 1;
            boolean comparable = sameStart
                    && read.stream()
                            .allMatch(replica -> replica.getCleanTo() == cleanTo
                                    && (!replica.getCompacting() || response.getFromOffset() >= cleanTo));
            if (comparable) {
                return CompletableFuture.completedFuture(response);
            }
            return attempts > 1
                    ? verifyComparably(
                                    partition,
                                    sameStart ? cleanTo : Math.max(cleanTo, start),
                                    ObjectScope.NONE,
                                    timeout,
                                    attempts - 1)
                            .thenApply(again -> response.hasObjects()
                                    ? again.toBuilder()
                                            .setObjects(response.getObjects())
                                            .build()
                                    : again)
                    : CompletableFuture.completedFuture(withoutDigests(response));
        });
    }

    /** The replicas were checked, but compaction or eviction moves on faster than they can be compared. */
    private static VerifyPartitionResponse withoutDigests(VerifyPartitionResponse response) {
        VerifyPartitionResponse.Builder uncompared =
                response.toBuilder().setFromOffset(Math.max(response.getFromOffset(), response.getToOffset()));
        uncompared.getReplicasBuilderList().forEach(ReplicaVerification.Builder::clearDigest);
        return uncompared.build();
    }

    private CompletableFuture<VerifyPartitionResponse> verifyFrom(
            PartitionImage partition, long fromMin, ObjectScope objects, Duration timeout) {
        List<CompletableFuture<ReplicaStatus>> asked = new ArrayList<>();
        for (NodeId node : partition.replicas()) {
            asked.add(replicas.describe(node, partition.group(), false)
                    .exceptionally(failure -> ReplicaAdmin.unreachable(node, failure)));
        }
        long token = random.nextLong(1, Long.MAX_VALUE);
        return all(asked)
                .thenCompose(statuses -> markTables(partition.group(), statuses, token, timeout)
                        .thenCompose(marked -> verify(partition, statuses, fromMin, objects, token, marked, timeout)));
    }

    /** Returns whether the marker was committed. Without it, tables are comparable only if the replicas are idle. */
    private CompletableFuture<Boolean> markTables(
            GroupId group, List<ReplicaStatus> statuses, long token, Duration timeout) {
        Optional<ReplicaStatus> leader = statuses.stream()
                .filter(status -> status.getRole().equals("LEADER"))
                .max(Comparator.comparingLong(ReplicaStatus::getTerm));
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        MarkTablesRequest expect = MarkTablesRequest.newBuilder()
                .setToken(token)
                .setTimeoutMs(timeout.toMillis())
                .build();
        List<CompletableFuture<Boolean>> expecting = statuses.stream()
                .filter(status -> WHOLE.contains(status.getRole()))
                .map(status -> tryMark(status, group, expect))
                .toList();
        MarkTablesRequest propose = expect.toBuilder().setPropose(true).build();
        return all(expecting).thenCompose(ready -> tryMark(leader.get(), group, propose));
    }

    private CompletableFuture<Boolean> tryMark(ReplicaStatus replica, GroupId group, MarkTablesRequest request) {
        return replicas.markTables(new NodeId(replica.getNodeId()), group, request, MARKER_TIMEOUT)
                .handle((done, failure) -> failure == null);
    }

    private CompletableFuture<VerifyPartitionResponse> verify(
            PartitionImage partition,
            List<ReplicaStatus> statuses,
            long fromMin,
            ObjectScope objects,
            long token,
            boolean marked,
            Duration timeout) {
        List<ReplicaStatus> whole =
                statuses.stream().filter(s -> WHOLE.contains(s.getRole())).toList();
        long from = whole.stream().mapToLong(PartitionVerification::localStart).reduce(fromMin, Math::max);
        long to =
                whole.stream().mapToLong(ReplicaStatus::getHighWatermark).min().orElse(0);
        VerifyReplicaRequest scope = VerifyReplicaRequest.newBuilder()
                .setFromOffset(from)
                .setToOffset(to)
                .setTableToken(token)
                .setMarkerWaitMs(marked ? (int) MARKER_TIMEOUT.toMillis() : 0)
                .build();
        // One replica checks the objects. The leader expects none that retention has deleted.
        Optional<ReplicaStatus> objectChecker = whole.stream()
                .filter(status ->
                        objects != ObjectScope.NONE && status.getTier().getRemoteBytes() > 0)
                .max(Comparator.comparing(
                                (ReplicaStatus status) -> status.getRole().equals("LEADER"))
                        .thenComparingLong(ReplicaStatus::getCommitIndex));
        VerifyReplicaRequest withObjects = scope.toBuilder()
                .setObjectsTimeoutMs(
                        (int) Math.max(1, timeout.toMillis() * 9 / 10)) // leaves time to report what it has found
                .setReadObjects(objects == ObjectScope.CONTENTS)
                .build();
        List<CompletableFuture<ReplicaVerification>> verified = new ArrayList<>();
        for (ReplicaStatus status : statuses) {
            NodeId node = new NodeId(status.getNodeId());
            verified.add(
                    whole.contains(status)
                            ? replicas.verify(
                                            node,
                                            partition.group(),
                                            objectChecker.equals(Optional.of(status)) ? withObjects : scope,
                                            timeout)
                                    .exceptionally(failure -> refused(ReplicaAdmin.unreachable(node, failure)))
                            : CompletableFuture.completedFuture(refused(status)));
        }
        return all(verified).thenApply(done -> {
            VerifyPartitionResponse.Builder response =
                    VerifyPartitionResponse.newBuilder().setFromOffset(from).setToOffset(to);
            for (ReplicaVerification replica : done) {
                if (replica.hasObjects()) {
                    response.setObjects(replica.getObjects());
                }
                response.addReplicas(replica.toBuilder().clearObjects());
            }
            return response.build();
        });
    }

    private static long localStart(ReplicaStatus status) {
        return status.hasTier() ? status.getTier().getLocalStartOffset() : status.getLogStartOffset();
    }

    private static ReplicaVerification refused(ReplicaStatus status) {
        return ReplicaVerification.newBuilder()
                .setNodeId(status.getNodeId())
                .setRole(status.getRole())
                .setError(status.getError().isEmpty() ? "not serving: " + status.getRole() : status.getError())
                .build();
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
