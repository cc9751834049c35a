package io.gq.controller.balance;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.membership.Drains;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.service.ScalingService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Hands out a plan's moves a few at a time, so that an undrain or a cancellation takes effect soon. It lives in the memory of the
 * controller's leader; a new leader plans again. A plan is kept while the brokers stay the same, because planning with ever-changing
 * sizes might never finish. Not thread-safe.
 */
public final class PlanExecution {

    private static final int MOVES_PER_BROKER = 4;
    private static final int BATCH_MAX = 1_000;

    private record Basis(List<Planner.Broker> brokers, long rebalance) {
        Basis(ClusterImage image, ClusterPlan.Conditions conditions) {
            this(
                    ClusterPlan.brokers(image, conditions),
                    image.roster().rebalance().id());
        }
    }

    private final Map<GroupId, ScalingService.Move> waiting = new LinkedHashMap<>();
    private Basis basis = new Basis(List.of(), 0);
    private long checkedVersion = -1;

    /** Drops the moves that are outdated, and returns whether {@link #plan} must be called before {@link #next}. */
    public boolean needsPlan(ClusterImage image, ClusterPlan.Conditions conditions) {
        Basis now = new Basis(image, conditions);
        if (!now.equals(basis)) {
            waiting.clear();
            if (image.roster().rebalance().active()) {
                return true;
            }
            basis = now;
            checkedVersion = -1;
        }
        waiting.entrySet()
                .removeIf(move -> image.group(move.getKey())
                        .filter(group -> group.partition()
                                .target()
                                .equals(move.getValue().from()))
                        .isEmpty());
        if (!waiting.isEmpty() || checkedVersion == image.version()) {
            return false;
        }
        if (lacksReplicas(image)
                || partitions(image)
                        .flatMap(partition -> partition.target().stream())
                        .anyMatch(node ->
                                !image.isActive(node) || conditions.lost().contains(node))) {
            return true;
        }
        checkedVersion = image.version();
        return false;
    }

    /** Returns the number of moves planned. */
    public int plan(ClusterImage image, ClusterPlan.Conditions conditions, Map<GroupId, Long> bytes) {
        waiting.putAll(ClusterPlan.of(image, conditions, bytes).moves());
        basis = new Basis(image, conditions);
        checkedVersion = image.version();
        return waiting.size();
    }

    /** The targets to propose now. They are returned again until an image shows them. */
    public Map<GroupId, List<NodeId>> next(ClusterImage image, ClusterPlan.Conditions conditions) {
        if (waiting.isEmpty()) {
            return Map.of();
        }
        // Blocked moves must not hold up the others.
        long free = (long) MOVES_PER_BROKER * image.brokers().size()
                - partitions(image)
                        .filter(partition -> partition.isMoving()
                                && Drains.hasQuorum(image, partition)
                                && MoveScheduler.blocked(image, conditions.full(), partition)
                                        .isEmpty())
                        .count();
        Map<GroupId, List<NodeId>> targets = new LinkedHashMap<>();
        for (Map.Entry<GroupId, ScalingService.Move> entry : waiting.entrySet()) {
            ScalingService.Move move = entry.getValue();
            boolean copies = !move.from().containsAll(move.to());
            boolean redirects =
                    image.group(entry.getKey()).orElseThrow().partition().isMoving();
            if (targets.size() < BATCH_MAX && (!copies || redirects || free-- > 0)) {
                targets.put(entry.getKey(), move.to());
            }
        }
        return targets;
    }

    /** Whether every move has finished and no partition is below its required replica count. */
    public boolean isFinished(ClusterImage image) {
        return waiting.isEmpty() && partitions(image).noneMatch(PartitionImage::isMoving) && !lacksReplicas(image);
    }

    private static boolean lacksReplicas(ClusterImage image) {
        return image.topics().stream().anyMatch(topic -> {
            int replicasMin = ClusterPlan.replicasMin(image, topic);
            return topic.partitions().stream()
                    .anyMatch(partition -> partition.target().size() < replicasMin);
        });
    }

    private static Stream<PartitionImage> partitions(ClusterImage image) {
        return image.topics().stream().flatMap(topic -> topic.partitions().stream());
    }
}
