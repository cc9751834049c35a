package io.gq.broker.host;

import io.gq.broker.host.ReplicaReadiness.Replica;
import io.gq.broker.host.ReplicaReadiness.State;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.NewPartitions;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.service.HealthReport;
import io.gq.raft.GroupReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides whether this broker is ready: it is registered with a controller that has a leader, and its replicas have caught up
 * ({@link ReplicaReadiness}). Thread-safe.
 */
public final class Readiness {

    private final BooleanSupplier outdated;
    private final Supplier<List<String>> rejections;
    private final Supplier<Optional<String>> securityObstacle;
    private final LocalMember self;
    private final NodeId node;
    private final ImageHolder images;
    private final HostedPartitions hosted;
    private final LeaderTable leaders;
    private final NewPartitions newPartitions;
    private final CatchUp catchUp;
    private final BooleanSupplier stopping;
    private final RecentLeaders recently;
    private final ReplicaReadiness replicas;
    private final QuietScan scan;
    private boolean settled; // used only by poll

    /**
     * @param outdated whether the data directory is an older copy
     * @param rejections names the brokers that do not accept this one as a peer
     * @param securityObstacle why this broker cannot admit clients although its metadata is current
     */
    public Readiness(
            BooleanSupplier outdated,
            Supplier<List<String>> rejections,
            Supplier<Optional<String>> securityObstacle,
            LocalMember self,
            NodeId node,
            ImageHolder images,
            HostedPartitions hosted,
            LeaderTable leaders,
            NewPartitions newPartitions,
            CatchUp catchUp,
            BooleanSupplier stopping,
            LongSupplier nanoClock) {
        this.outdated = outdated;
        this.rejections = rejections;
        this.securityObstacle = securityObstacle;
        this.self = self;
        this.node = node;
        this.images = images;
        this.hosted = hosted;
        this.leaders = leaders;
        this.newPartitions = newPartitions;
        this.catchUp = catchUp;
        this.stopping = stopping;
        this.recently = new RecentLeaders(nanoClock);
        this.replicas = new ReplicaReadiness(nanoClock);
        this.scan = new QuietScan(images, leaders, hosted);
    }

    /** As {@link #check}, for one periodic caller. It also lets replicas catch up, and skips them while they are all well and nothing changes. */
    public HealthReport poll() {
        boolean withReplicas = scan.isDue(settled);
        if (withReplicas) {
            catchUp.ask();
        }
        HealthReport report = check(withReplicas);
        settled = report.passes() && report.degraded().isEmpty() && catchUp.isComplete();
        return report;
    }

    public HealthReport check() {
        return check(true);
    }

    private HealthReport check(boolean withReplicas) {
        HealthReport member = checkMember(withReplicas);
        List<String> reasons = new ArrayList<>(member.reasons());
        List<String> degraded = new ArrayList<>(member.degraded());
        securityObstacle.get().ifPresent(reasons::add);
        // A rejection is the likely cause of other reasons, but alone it does not keep this broker from serving.
        (reasons.isEmpty() ? degraded : reasons).addAll(0, rejections.get());
        return new HealthReport(reasons, degraded);
    }

    private HealthReport checkMember(boolean withReplicas) {
        List<String> reasons = new ArrayList<>();
        if (stopping.getAsBoolean()) {
            reasons.add("The broker is stopping.");
        }
        if (outdated.getAsBoolean()) {
            reasons.add("The data directory is an older copy. The broker rejoins once the others have a leader.");
            return HealthReport.of(reasons);
        }
        ClusterMember member = self.get().orElse(null);
        if (member == null) {
            reasons.add("Waiting for the other controllers in order to form or join the cluster.");
            return HealthReport.of(reasons);
        }
        GroupReplica controller = member.controller().replica().orElse(null);
        if (controller == null
                || !recently.led(controller, controller.leadership().leader().isPresent())) {
            reasons.add("The controller has no leader.");
        } else if (!catchUp.has(controller)) {
            reasons.add("The cluster metadata is catching up with the controller.");
        }
        if (!member.registration().registered()) {
            reasons.add("The broker has not registered with the controller yet.");
            return HealthReport.of(reasons);
        }
        if (!withReplicas) {
            return HealthReport.of(reasons);
        }
        HealthReport partitions = replicas.check(assigned(member));
        reasons.addAll(partitions.reasons());
        return new HealthReport(reasons, partitions.degraded());
    }

    private List<Replica> assigned(ClusterMember member) {
        List<Replica> assigned = new ArrayList<>();
        for (TopicImage topic : images.image().topics()) {
            for (PartitionImage partition : topic.partitions()) {
                // A replica that is being added or removed must not take the broker out of service.
                if (partition.replicas().contains(node)
                        && !partition.assignment().isRemoving(node)) {
                    State state = state(member, partition.group());
                    boolean hasLeader = leaders.leaderOf(partition.group()).isPresent();
                    if (state == State.CAUGHT_UP && hasLeader) {
                        newPartitions.started(partition.group());
                    }
                    if (!isBeingCreated(partition.group(), state)) {
                        assigned.add(
                                new Replica(new TopicPartition(topic.name(), partition.partition()), state, hasLeader));
                    }
                }
            }
        }
        return assigned;
    }

    /** Otherwise each new topic would take all of its brokers out of service at once. */
    private boolean isBeingCreated(GroupId group, State state) {
        return (state == State.OPENING || state == State.CATCHING_UP) && newPartitions.contains(group);
    }

    private State state(ClusterMember member, GroupId group) {
        HostedPartition replica = hosted.find(group).orElse(null);
        if (replica != null) {
            return replica.serving() && catchUp.has(replica.group()) ? State.CAUGHT_UP : State.CATCHING_UP;
        }
        if (!member.reconciler().failing(group)) {
            return State.OPENING;
        }
        return member.partitions().distrusted(group) ? State.DISTRUSTED : State.FAILED;
    }
}
