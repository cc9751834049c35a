package io.gq.broker.security;

import io.gq.core.TopicId;
import java.util.Optional;

/** Resolves what a request names to the resources that ACLs name. */
@FunctionalInterface
public interface ResourceNames {

    /** The name of the topic with this id, if there is one. */
    Optional<String> topic(TopicId id);

    /** The topics of a queue, if it exists. */
    default Optional<QueueTopics> queue(String name) {
        return Optional.empty();
    }

    record QueueTopics(String topic, String deadLetterTopic, boolean jobs) {}
}
