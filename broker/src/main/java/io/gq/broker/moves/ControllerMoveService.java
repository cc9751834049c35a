package io.gq.broker.moves;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.balance.ClusterPlan;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.GroupImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.move.MoveCommands;
import io.gq.controller.move.MoveScheduler;
import io.gq.controller.move.ReplicaCountPlan;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.service.MoveService;
import io.gq.core.service.Principal;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.SetReplicaTargets;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Records moves in the controller's log, and reports their progress. */
final class ControllerMoveService implements MoveService {

    private final ControllerProposals proposals;
    private final MetadataChanges changes;
    private final ImageHolder images;
    private final Supplier<Optional<GroupReplica>> controllerReplica;
    private final MoveScheduler order;
    private final ReplicaClient replicas;
    private final Executor executor;

    ControllerMoveService(
            ControllerProposals proposals,
            MetadataChanges changes,
            ImageHolder images,
            Supplier<Optional<GroupReplica>> controllerReplica,
            MoveScheduler order,
            ReplicaClient replicas,
            Executor executor) {
        this.proposals = proposals;
        this.changes = changes;
        this.images = images;
        this.controllerReplica = controllerReplica;
        this.order = order;
        this.replicas = replicas;
        this.executor = executor;
    }

    @Override
    public CompletableFuture<List<Target>> reassign(Principal principal, List<Target> targets, Duration timeout) {
        return change(timeout, image -> {
            Map<GroupId, List<NodeId>> byGroup = new LinkedHashMap<>();
            for (Target target : targets) {
                GroupId group = Router.partition(topic(image, target.topic()), target.partition())
                        .group();
                String name = target.topic() + "-" + target.partition();
                if (target.replicas().isEmpty()
                        || Set.copyOf(target.replicas()).size()
                                < target.replicas().size()) {
                    throw new BrokerException(
                            ErrorCode.INVALID_REPLICAS,
                            "replicas of " + name + ": " + target.replicas()
                                    + " (expected: one or more distinct brokers)");
                }
                if (byGroup.put(group, target.replicas()) != null) {
                    throw new BrokerException(ErrorCode.INVALID_REQUEST, "Partition " + name + " is listed twice.");
                }
            }
            return MoveCommands.setTargets(byGroup);
        });
    }

    @Override
    public CompletableFuture<List<Target>> moveReplica(
            Principal principal, String topic, int partition, NodeId from, NodeId to, Duration timeout) {
        return change(timeout, image -> {
            PartitionImage found = Router.partition(topic(image, topic), partition);
            List<NodeId> target = new ArrayList<>(found.target());
            if (target.contains(from) == target.contains(to)) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "Cannot move " + topic + "-" + partition + " from broker " + from + " to broker " + to
                                + ": it is assigned to " + target
                                + ", which must include the first and not the second.");
            }
            Collections.replaceAll(target, from, to);
            return MoveCommands.replaceTargets(image, Map.of(found.group(), target));
        });
    }

    @Override
    public CompletableFuture<List<Target>> setReplicaCount(
            Principal principal, String topic, int count, Duration timeout) {
        return change(timeout, image -> {
            TopicImage found = topic(image, topic);
            principal.requireExpected(found.identity());
            return MoveCommands.replaceTargets(image, ReplicaCountPlan.of(image, found, count));
        });
    }

    @Override
    public CompletableFuture<List<Target>> cancel(
            Principal principal, String topic, List<Integer> partitions, Duration timeout) {
        return change(timeout, image -> {
            Map<GroupId, List<NodeId>> cancelled = new LinkedHashMap<>();
            select(image, topic, partitions)
                    .filter(PartitionImage::isMoving)
                    .forEach(partition -> cancelled.put(partition.group(), List.of()));
            return MoveCommands.setTargets(cancelled);
        });
    }

    private static Stream<PartitionImage> select(ClusterImage image, String name, List<Integer> partitions) {
        if (name.isEmpty() && partitions.isEmpty()) {
            return image.topics().stream().flatMap(topic -> topic.partitions().stream());
        }
        TopicImage topic = topic(image, name);
        return partitions.isEmpty()
                ? topic.partitions().stream()
                : partitions.stream().map(partition -> Router.partition(topic, partition));
    }

    @Override
    public CompletableFuture<List<Move>> list(Principal principal, Duration timeout) {
        return currentImage(timeout).thenCompose(image -> {
            List<CompletableFuture<Move>> moves =
                    MoveScheduler.moving(image).stream().map(this::describe).toList();
            return CompletableFuture.allOf(moves.toArray(CompletableFuture[]::new))
                    .thenApply(
                            done -> moves.stream().map(CompletableFuture::join).toList());
        });
    }

    private CompletableFuture<Move> describe(GroupImage group) {
        PartitionImage partition = group.partition();
        Assignment.Move move = Objects.requireNonNull(partition.assignment().move());
        MoveScheduler.Status status = order.status(partition);
        Optional<NodeId> receiver = partition
                .assignment()
                .step()
                .filter(step -> status.state() == State.COPYING)
                .map(Assignment.Step::node);
        Optional<NodeId> sender = receiver.flatMap(node -> order.leaders().apply(partition.group()));
        return replica(sender, partition).thenCombine(replica(receiver, partition), (source, copy) -> {
            // The receiver's size includes a snapshot only once it is installed.
            long copied = Math.min(source.getBytes(), Math.max(source.getMoveSentBytes(), copy.getBytes()));
            return new Move(
                    group.topic().name(),
                    partition.partition(),
                    move.origin(),
                    partition.replicas(),
                    move.target(),
                    status.state(),
                    status.detail(),
                    copied,
                    source.getBytes(),
                    move.startedMs());
        });
    }

    private CompletableFuture<ReplicaStatus> replica(Optional<NodeId> node, PartitionImage partition) {
        ReplicaStatus unknown = ReplicaStatus.getDefaultInstance();
        return node.map(id -> replicas.describe(id, partition.group(), false).exceptionally(failure -> unknown))
                .orElseGet(() -> CompletableFuture.completedFuture(unknown));
    }

    private CompletableFuture<List<Target>> change(Duration timeout, Function<ClusterImage, ControllerCommand> plan) {
        return currentImage(timeout).thenCompose(image -> {
            ControllerCommand command = plan.apply(image);
            int count = command.getSetReplicaTargets().getTargetsCount();
            if (count > TARGETS_MAX) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "partitions: " + count + " (expected: <= " + TARGETS_MAX + " in one request)");
            }
            for (SetReplicaTargets.Target target :
                    command.getSetReplicaTargets().getTargetsList()) {
                boolean cancels = target.getReplicasCount() == 0;
                if (!cancels) {
                    ClusterPlan.checkReplicaCount(image, GroupId.parse(target.getGroupId()), target.getReplicasCount());
                }
            }
            Proposal proposal = proposals.move(image, command);
            return changes.propose(proposal, timeout).thenApply(recorded -> changed(image, proposal));
        });
    }

    private static List<Target> changed(ClusterImage before, Proposal proposal) {
        List<Target> changed = new ArrayList<>();
        for (SetReplicaTargets.Target target :
                proposal.command().getSetReplicaTargets().getTargetsList()) {
            GroupId id = GroupId.parse(target.getGroupId());
            GroupImage after = proposal.preview().group(id).orElseThrow();
            if (!after.partition().equals(before.group(id).orElseThrow().partition())) {
                changed.add(new Target(
                        after.topic().name(),
                        after.partition().partition(),
                        after.partition().target()));
            }
        }
        return changed;
    }

    /** A stale image would report a move as finished that another broker has only just accepted. */
    private CompletableFuture<ClusterImage> currentImage(Duration timeout) {
        return controllerReplica
                .get()
                .map(replica -> replica.readBarrier(timeout))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new BrokerException(ErrorCode.NOT_READY, "This broker has no cluster metadata yet.")))
                .thenApplyAsync(done -> images.ready(), executor);
    }

    private static TopicImage topic(ClusterImage image, String name) {
        return image.topic(name)
                .orElseThrow(() -> new BrokerException(ErrorCode.UNKNOWN_TOPIC, "topic '" + name + "' does not exist"));
    }
}
