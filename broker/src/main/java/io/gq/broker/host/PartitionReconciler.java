package io.gq.broker.host;

import io.gq.broker.metadata.ImageChange;
import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.DeletedTopicImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.move.MoveCommands;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.ControllerCommand;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the partitions open on this node match the cluster image: opens what is assigned, rebuilds what is damaged, deletes what a
 * tombstone of this cluster names, and leaves alone what the image does not know.
 */
public final class PartitionReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReconciler.class);

    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final PeerId self;
    private final ImageHolder images;
    private final PartitionHost host;
    private final Consumer<TopicId> confirmDeletion;
    private final Function<ControllerCommand, CompletableFuture<?>> controller;
    private final Executor opening;
    private final Executor deleting;
    private final Scheduler scheduler;
    private final ConcurrentHashMap<GroupId, RetryingTask> tasks = new ConcurrentHashMap<>();
    private final Set<GroupId> strangers = ConcurrentHashMap.newKeySet();
    private final AtomicReference<ClusterImage> reconciled = new AtomicReference<>(ClusterImage.EMPTY);
    private volatile boolean caughtUp;
    private volatile boolean stopped;

    /**
     * @param confirmDeletion tells the controller that this node holds nothing of a deleted topic any more
     * @param controller proposes a command of a move
     * @param opening runs attempts, which may wait on disks
     * @param deleting runs those that delete a partition
     */
    public PartitionReconciler(
            PeerId self,
            ImageHolder images,
            PartitionHost host,
            Consumer<TopicId> confirmDeletion,
            Function<ControllerCommand, CompletableFuture<?>> controller,
            Executor opening,
            Executor deleting,
            Scheduler scheduler) {
        this.self = self;
        this.images = images;
        this.host = host;
        this.confirmDeletion = confirmDeletion;
        this.controller = controller;
        this.opening = opening;
        this.deleting = deleting;
        this.scheduler = scheduler;
    }

    /**
     * The image changed: asks for every group that should be here, or no longer, unless it is open and the change does not concern it.
     *
     * @param current false while the image may still be one of before the last stop
     */
    public void onImage(ClusterImage image, boolean current) {
        if (stopped || image.clusterId().isEmpty()) {
            return;
        }
        if (current) {
            caughtUp = true;
        }
        Set<GroupId> concerned = new ImageChange(reconciled.getAndSet(image), image).concerned();
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                boolean due = concerned.contains(partition.group()) || !host.isOpen(partition.group());
                if ((due && partition.hasReplicaOn(self.node()))
                        || partition.assignment().retired().containsKey(self.node())) {
                    ask(partition.group());
                }
            }
        }
        for (DeletedTopicImage deleted : image.deletedTopics()) {
            if (deleted.pending().contains(self.node())) {
                deleted.partitions().forEach(p -> ask(p.group()));
            }
        }
        tasks.keySet().removeIf(this::isGone);
        if (current) {
            host.known().forEach(group -> {
                if (!image.knowsGroup(group)) {
                    stranger(group);
                }
            });
        }
    }

    /** Uses the latest image, because another thread may just have asked for a group of it. */
    private boolean isGone(GroupId group) {
        return !images.image().knowsGroup(group) && !host.holds(group);
    }

    /** The group stopped by itself, or something it waits for changed. */
    public void ask(GroupId group) {
        if (!stopped) {
            tasks.computeIfAbsent(
                            group,
                            g -> new RetryingTask(
                                    "group " + g, () -> reconcile(g), attempt -> run(g, attempt), scheduler))
                    .ask();
        }
    }

    private void run(GroupId group, Runnable attempt) {
        ClusterImage image = images.image();
        boolean deleted = image.deletedTopicOf(group).isPresent()
                || retiredEpoch(image, group).isPresent();
        (deleted ? deleting : opening).execute(attempt);
    }

    /** Whether the last attempt to open the replica failed. */
    boolean failing(GroupId group) {
        RetryingTask task = tasks.get(group);
        return task != null && task.failing();
    }

    public void stop() {
        stopped = true;
        tasks.values().forEach(RetryingTask::stop);
    }

    private CompletableFuture<?> reconcile(GroupId group) {
        boolean current = caughtUp; // before the image, which is then at least that recent
        ClusterImage image = images.image();
        Optional<DeletedTopicImage> deleted = image.deletedTopicOf(group);
        if (deleted.isPresent()) {
            delete(group, deleted.get());
            return DONE;
        }
        Optional<Long> retired = retiredEpoch(image, group);
        if (retired.isPresent()) {
            // A tombstone replayed after a restart may be followed by a move back to this broker.
            return current ? deleteRetired(group, retired.get()) : DONE;
        }
        Optional<ClusterImage.GroupImage> assigned =
                image.group(group).filter(g -> g.partition().hasReplicaOn(self.node()));
        if (assigned.isEmpty()) {
            if (current && !image.knowsGroup(group) && host.isOpen(group)) {
                host.close(group); // a recovery of the controller has lost its topic
            }
            return DONE;
        }
        if (host.isOpen(group)) {
            host.reconfigure(group);
            return DONE;
        }
        if (!current && !host.holds(group)) {
            return DONE; // an old image may still name a topic that was deleted since, here too: not to be made again
        }
        return host.open(assigned.get(), self.node())
                .thenRun(() -> LOG.info(
                        "replica open partition={}-{} group={}",
                        assigned.get().topic().name(),
                        assigned.get().partition().partition(),
                        group));
    }

    private Optional<Long> retiredEpoch(ClusterImage image, GroupId group) {
        return image.group(group).map(g -> g.partition().assignment().retired().get(self.node()));
    }

    private CompletableFuture<?> deleteRetired(GroupId group, long epoch) {
        if (host.holds(group)) {
            host.delete(group);
            LOG.info("deleted moved replica group={} epoch={}", group, epoch);
        }
        return controller.apply(MoveCommands.confirmDeletion(group, self.node(), epoch));
    }

    private void delete(GroupId group, DeletedTopicImage deleted) {
        if (!deleted.pending().contains(self.node())) {
            return;
        }
        if (host.holds(group)) {
            host.delete(group);
            LOG.info("deleted group={} topic={}", group, deleted.name());
        }
        if (deleted.partitions().stream().noneMatch(p -> host.holds(p.group()))) {
            confirmDeletion.accept(deleted.id());
        }
    }

    private void stranger(GroupId group) {
        if (strangers.add(group)) {
            LOG.warn("ignoring a Raft group on disk that belongs to no current or deleted topic group={}", group);
            ask(group);
        }
    }
}
