package io.gq.broker.security;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.TopicId;
import io.gq.core.queue.QueueConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Resolves names from the cluster image. Thread-safe. */
public final class ImageNames implements ResourceNames {

    private record Queues(
            ClusterImage image, Map<String, QueueTopics> byName, Map<String, List<QueueTopics>> byShareGroup) {}

    private final Supplier<ClusterImage> images;
    /** The image finds a queue by scanning all topics, which is too slow for every lease. */
    private volatile Queues queues = new Queues(ClusterImage.EMPTY, Map.of(), Map.of());

    public ImageNames(Supplier<ClusterImage> images) {
        this.images = images;
    }

    @Override
    public Optional<String> topic(TopicId id) {
        return images.get().topic(id).map(TopicImage::name);
    }

    @Override
    public Optional<QueueTopics> queue(String name) {
        return Optional.ofNullable(queues().byName().get(name));
    }

    @Override
    public List<QueueTopics> shareGroup(String group) {
        return queues().byShareGroup().getOrDefault(group, List.of());
    }

    private Queues queues() {
        ClusterImage image = images.get();
        Queues known = queues;
        if (!known.image().sharesTopics(image)) {
            known = index(image);
            queues = known;
        }
        return known;
    }

    private static Queues index(ClusterImage image) {
        Map<String, QueueTopics> byName = new HashMap<>();
        Map<String, List<QueueTopics>> byShareGroup = new HashMap<>();
        for (TopicImage topic : image.topics()) {
            for (QueueImage queue : topic.queues()) {
                QueueTopics topics = new QueueTopics(
                        queue.name(),
                        topic.name(),
                        queue.policy().deadLetterTopic(),
                        QueueConfig.discardsDeadLetters(queue.policy().config()),
                        queue.policy().jobs(),
                        queue.shareGroup());
                byName.put(queue.name(), topics);
                if (!queue.shareGroup().isEmpty()) {
                    byShareGroup
                            .computeIfAbsent(queue.shareGroup(), group -> new ArrayList<>())
                            .add(topics);
                }
            }
        }
        return new Queues(image, byName, byShareGroup);
    }
}
