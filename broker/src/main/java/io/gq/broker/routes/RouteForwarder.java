package io.gq.broker.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.broker.grpc.Requests;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.TenantStorage;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.RouteWire;
import io.gq.controller.image.TopicImage;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.TopicPartition;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.route.Route;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.route.Forward;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.route.RouteVersion;
import io.gq.proto.v1.ForwardRoutedRequest;
import io.gq.proto.v1.ForwardRoutedResponse;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries routed records to the leader of their target partition, and appends those that arrive here. Thread-safe. */
record RouteForwarder(RouteCluster cluster, DiskRoom room, TenantStorage tenants) implements Forward.Sender {

    @Override
    public CompletableFuture<Forward.Result> send(Forward forward, RouteVersion version) {
        return completedFuture(forward)
                .thenCompose(batch -> deliver(batch, version))
                .exceptionally(failure -> {
                    BrokerException cause = ErrorMapping.toBrokerException(failure);
                    throw new BrokerException(
                            cause.code(), "Cannot write to " + forward.target() + ": " + cause.getMessage(), cause);
                });
    }

    private CompletableFuture<Forward.Result> deliver(Forward forward, RouteVersion version) {
        ClusterImage image = cluster.images().image();
        // Metadata without the route says nothing about its targets. If the route was deleted, its pump is closing.
        Route route = route(image, forward)
                .orElseThrow(() -> new BrokerException(ErrorCode.NOT_READY, "This broker does not know the route."));
        TopicImage topic = image.topic(forward.target().topic()).orElse(null);
        if (topic == null
                || topic.partitions().size() < version.destination(topic.name()).partitions()
                || !route.mayWriteTo(topic.name(), version.revision())) {
            // A pump's metadata is at least as new as its versions, so this target was removed and then deleted.
            return completedFuture(new Forward.Result(false, forward.mark().nextOffset()));
        }
        NodeId leader = cluster.leader(topic, forward.target().partition());
        if (leader.equals(cluster.self())) {
            return append(forward, Optional.of(topic.id()));
        }
        ForwardRoutedRequest request = ForwardRoutedRequest.newBuilder()
                .setClusterId(image.clusterId())
                .setRouteId(forward.mark().route().toString())
                .setSourcePartition(forward.mark().sourcePartition())
                .setFromOffset(forward.fromOffset())
                .setNextOffset(forward.mark().nextOffset())
                .setTopic(topic.name())
                .setTopicId(Wire.topicId(topic.id()))
                .setPartition(forward.target().partition())
                .setBatch(UnsafeByteOperations.unsafeWrap(forward.batch()))
                .build();
        return cluster.peers()
                .forward(leader, request, cluster.timeout())
                .thenApply(response -> new Forward.Result(response.getAppended(), response.getMark()));
    }

    /** Serves {@code RoutePeer.Forward}. */
    public CompletableFuture<ForwardRoutedResponse> receive(ForwardRoutedRequest request) {
        if (request.getPartition() < 0
                || request.getFromOffset() < 0
                || request.getNextOffset() <= request.getFromOffset()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "The routed batch has an invalid partition or offset range.");
        }
        ByteBuffer batch = ByteBuffer.wrap(request.getBatch().toByteArray());
        RecordBatches.checkProduced(batch, BatchLimit.LARGE.storedBytesMax());
        RouteMark mark = new RouteMark(
                RouteWire.id(request.getRouteId()), request.getSourcePartition(), request.getNextOffset());
        return append(
                        new Forward(
                                new TopicPartition(TopicName.check(request.getTopic()), request.getPartition()),
                                request.getFromOffset(),
                                mark,
                                batch),
                        Requests.topicId(request.getTopicId()))
                .thenApply(result -> ForwardRoutedResponse.newBuilder()
                        .setAppended(result.appended())
                        .setMark(result.mark())
                        .build());
    }

    /** @param target keeps a batch that was in flight during a deletion out of a new topic with the same name */
    private CompletableFuture<Forward.Result> append(Forward forward, Optional<TopicId> target) {
        TopicSpec topic = new TopicSpec(target, forward.target().topic());
        HostedPartition replica =
                cluster.router().leader(topic, forward.target().partition());
        checkTenant(forward, replica);
        room.check(cluster.router().topic(topic), forward.target().partition());
        // A copy, so that the timeout does not end the ledger's record of the batch in flight.
        CompletableFuture<Forward.Result> result =
                replica.routes().receive(forward).copy();
        Scheduler.Cancellable timer = cluster.scheduler()
                .after(
                        cluster.timeout(),
                        () -> result.completeExceptionally(new BrokerException(
                                ErrorCode.TIMEOUT, "A majority of the replicas did not commit the records in time.")));
        return result.whenComplete((done, failure) -> timer.cancel());
    }

    /** A stalled route holds back its source's retention, which would keep a tenant that owns both ends full forever. */
    private void checkTenant(Forward forward, HostedPartition replica) {
        String target = forward.target().topic();
        if (tenants.isFull(target)
                && route(cluster.images().image(), forward)
                        .filter(route -> tenants.shareFullTenant(target, route.source()))
                        .isPresent()) {
            tenants.checkReserve(target);
        } else {
            tenants.checkRoom(
                    target,
                    replica.view().config().compaction() != null,
                    RecordBatch.at(forward.batch(), forward.batch().position()));
        }
    }

    private static Optional<Route> route(ClusterImage image, Forward forward) {
        return image.routes().stream()
                .filter(known -> known.id().equals(forward.mark().route()))
                .findFirst();
    }
}
