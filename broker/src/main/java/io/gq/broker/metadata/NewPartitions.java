package io.gq.broker.metadata;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The partitions that are being created, which health checks do not count as failures for a short time. Thread-safe. */
public final class NewPartitions {

    /** Covers the regular turns that the replicas take in a first election. */
    static final Duration GRACE = Duration.ofSeconds(10);

    private final ImageHolder images;
    private final LongSupplier nanoClock;
    private final Map<GroupId, Creation> creations = new HashMap<>();
    private @Nullable ClusterImage seen;

    private record Creation(long nanos, boolean withTopic) {}

    public NewPartitions(ImageHolder images, LongSupplier nanoClock) {
        this.images = images;
        this.nanoClock = nanoClock;
    }

    /** Whether the partition appeared a moment ago, while this broker was running, and has not {@link #started}. */
    public synchronized boolean contains(GroupId group) {
        update();
        Creation creation = creations.get(group);
        return creation != null && isRecent(creation);
    }

    /** Whether a partition that this {@link #contains} was created together with its topic, instead of being added to it. */
    public synchronized boolean isOfNewTopic(GroupId group) {
        Creation creation = creations.get(group);
        return creation != null && creation.withTopic();
    }

    /** The partition works, so any later trouble is a failure. */
    public synchronized void started(GroupId group) {
        update();
        creations.remove(group);
    }

    /** To be called for each image, so that a partition's time counts from its creation. */
    public synchronized void update() {
        if (!images.isCurrent()) {
            return; // old partitions appear while the controller's log is replayed
        }
        ClusterImage before = seen;
        ClusterImage image = images.image();
        seen = image;
        if (before == null || before.sharesTopics(image)) {
            return;
        }
        creations.values().removeIf(creation -> !isRecent(creation));
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!before.knowsGroup(partition.group())) {
                    creations.put(
                            partition.group(),
                            new Creation(
                                    nanoClock.getAsLong(),
                                    before.topic(topic.id()).isEmpty()));
                }
            }
        }
    }

    private boolean isRecent(Creation creation) {
        return nanoClock.getAsLong() - creation.nanos() < GRACE.toNanos();
    }
}
