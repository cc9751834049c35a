package io.gq.broker.transactions;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.service.Router;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.coordinator.Ids;
import io.gq.coordinator.TransactionCluster;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.backup.PauseGate;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService.Producer;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.ConfirmRequest;
import io.gq.proto.v1.ConfirmResponse;
import io.gq.proto.v1.EnlistRequest;
import io.gq.proto.v1.EnlistResponse;
import io.gq.proto.v1.MarkedPartition;
import io.gq.proto.v1.ProducerEpoch;
import io.gq.proto.v1.ResolveRequest;
import io.gq.proto.v1.TransactionMarker;
import io.gq.proto.v1.TransactionParticipants;
import io.gq.proto.v1.TransactionPeerGrpc;
import io.gq.proto.v1.WriteMarkerRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends each call about a transaction to the broker that is responsible, which may be this one. Thread-safe. */
record TransactionRouter(
        NodeId self,
        ImageHolder images,
        LeaderTable leaders,
        LocalTransactionPeer local,
        PeerClients remote,
        Supplier<CompletableFuture<Long>> producerIds,
        InstantSource clock,
        PauseGate pauseGate,
        Deadline deadline)
        implements TransactionCluster {

    private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(200);

    @Override
    public long wallTimeMs() {
        return clock.millis();
    }

    @Override
    public CompletableFuture<Long> allocateProducerId() {
        return deadline.run(producerIds);
    }

    @Override
    public CompletableFuture<Void> mark(TransactionMarker marker, TopicId topic, int partition, long imageVersion) {
        return deadline.run(() -> {
            if (isDeleted(topic, imageVersion)) {
                return CompletableFuture.completedFuture(null);
            }
            return writeMarker(
                    leaderOf(topic, partition),
                    WriteMarkerRequest.newBuilder()
                            .setMarker(marker)
                            .setPartition(MarkedPartition.newBuilder()
                                    .setTopicId(Ids.of(topic))
                                    .setPartition(partition)));
        });
    }

    @Override
    public CompletableFuture<Void> mark(TransactionMarker marker, String group) {
        return deadline.run(() -> writeMarker(
                () -> local.shards().leaderOf(group),
                WriteMarkerRequest.newBuilder().setMarker(marker).setGroup(group)));
    }

    private CompletableFuture<Void> writeMarker(Supplier<NodeId> leader, WriteMarkerRequest.Builder builder) {
        WriteMarkerRequest request =
                builder.setClusterId(images.ready().clusterId()).build();
        return call(leader, local::writeMarker, TransactionPeerGrpc.getWriteMarkerMethod(), request)
                .thenApply(response -> null);
    }

    @Override
    public CompletableFuture<Boolean> confirm(ConfirmRequest part, long imageVersion) {
        return deadline.run(() -> {
            Supplier<NodeId> leader =
                    () -> local.shards().leaderOf(part.getOffsets().getGroup());
            if (part.hasRecords()) {
                TopicId topic = Ids.topic(part.getRecords().getTopicId());
                if (isDeleted(topic, imageVersion)) {
                    return CompletableFuture.completedFuture(true);
                }
                leader = leaderOf(topic, part.getRecords().getPartition());
            }
            ConfirmRequest request =
                    part.toBuilder().setClusterId(images.ready().clusterId()).build();
            return call(leader, local::confirm, TransactionPeerGrpc.getConfirmMethod(), request)
                    .thenApply(ConfirmResponse::getComplete);
        });
    }

    private boolean isDeleted(TopicId topic, long imageVersion) {
        ClusterImage image = images.ready();
        return image.version() >= imageVersion && image.topic(topic).isEmpty();
    }

    private Supplier<NodeId> leaderOf(TopicId topic, int partition) {
        TopicImage found = local.router().topic(new TopicSpec(Optional.of(topic), ""));
        PartitionImage target = Router.partition(found, partition);
        return () -> leaders.leaderOf(target.group())
                .orElseThrow(() -> local.router().elsewhere(found, target))
                .node();
    }

    /** See {@link io.gq.coordinator.TransactionCoordinator#enlist}. */
    CompletableFuture<Long> enlist(Producer producer, TransactionParticipants participants, boolean add) {
        EnlistRequest request = EnlistRequest.newBuilder()
                .setClusterId(images.image().clusterId())
                .setTransactionalId(producer.transactionalId())
                .setProducer(ProducerEpoch.newBuilder()
                        .setProducerId(producer.producerId())
                        .setEpoch(producer.epoch()))
                .setParticipants(participants)
                .setAdd(add)
                .build();
        return askCoordinator(producer.transactionalId(), local::enlist, TransactionPeerGrpc.getEnlistMethod(), request)
                .thenApply(EnlistResponse::getNumber);
    }

    /** See {@link io.gq.coordinator.TransactionCoordinator#resolve}. */
    CompletableFuture<Optional<TransactionMarker>> resolve(String id, long producerId, long number, boolean abort) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setClusterId(images.image().clusterId())
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setNumber(number)
                .setAbort(abort)
                .build();
        return askCoordinator(id, local::resolve, TransactionPeerGrpc.getResolveMethod(), request)
                .thenApply(response -> response.hasMarker() ? Optional.of(response.getMarker()) : Optional.empty());
    }

    private <Q, R> CompletableFuture<R> askCoordinator(
            String id, Function<Q, CompletableFuture<R>> here, MethodDescriptor<Q, R> there, Q request) {
        return deadline.run(() -> call(() -> local.shards().leaderOf(id), here, there, request))
                .exceptionally(failure -> {
                    throw forParticipant(id, ErrorMapping.toBrokerException(failure));
                });
    }

    /** The client must not take the coordinator's trouble for the participant's: it has the right leader, and nothing was written. */
    private static BrokerException forParticipant(String id, BrokerException failure) {
        ErrorCode code = failure.code();
        boolean unavailable =
                code.retriable() || code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME || code == ErrorCode.UNKNOWN_BROKER;
        return unavailable && code != ErrorCode.TRANSACTION_COMPLETING
                ? new BrokerException(
                        ErrorCode.NOT_READY,
                        "The coordinator of transactional id '" + id + "' is unavailable: " + failure.getMessage(),
                        failure)
                : failure;
    }

    private <Q, R> CompletableFuture<R> call(
            Supplier<NodeId> leader, Function<Q, CompletableFuture<R>> here, MethodDescriptor<Q, R> there, Q request) {
        NodeId node = leader.get();
        if (node.equals(self)) {
            return here.apply(request);
        }
        CompletableFuture<R> response =
                remote.call(node, there, request, deadline.timeout().toMillis());
        // A frozen broker sends no error, and the commit should not wait for the deadline once another one leads.
        Scheduler.Cancellable watch = deadline.scheduler().every(LEADER_CHECK_INTERVAL, () -> {
            if (!stillLeads(node, leader)) {
                response.completeExceptionally(
                        new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "Broker " + node + " is no longer the leader."));
            }
        });
        return response.whenComplete((result, failure) -> watch.cancel());
    }

    private static boolean stillLeads(NodeId node, Supplier<NodeId> leader) {
        try {
            return leader.get().equals(node);
        } catch (BrokerException e) {
            return false;
        }
    }
}
