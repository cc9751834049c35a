package io.gq.broker.security;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Resolves names from the cluster image. Thread-safe. */
public final class ImageNames implements ResourceNames {

    private record Queues(ClusterImage image, Map<String, QueueTopics> byName) {}

    private final Supplier<ClusterImage> images;
    /** The image finds a queue by scanning all topics, which is too slow for every lease. */
    private volatile Queues queues = new Queues(ClusterImage.EMPTY, Map.of());

    public ImageNames(Supplier<ClusterImage> images) {
        this.images = images;
    }

    @Override
    public Optional<String> topic(TopicId id) {
        return images.get().topic(id).map(TopicImage::name);
    }

    @Override
    public Optional<QueueTopics> queue(String name) {
        ClusterImage image = images.get();
        Queues known = queues;
        if (!known.image().sharesTopics(image)) {
            Map<String, QueueTopics> byName = new HashMap<>();
            for (TopicImage topic : image.topics()) {
                topic.queues()
                        .forEach(queue -> byName.put(
                                queue.name(),
                                new QueueTopics(
                                        topic.name(),
                                        queue.policy().deadLetterTopic(),
                                        queue.policy().jobs())));
            }
            known = new Queues(image, byName);
            queues = known;
        }
        return Optional.ofNullable(known.byName().get(name));
    }
}
