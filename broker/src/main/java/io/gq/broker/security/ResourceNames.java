package io.gq.broker.security;

import io.gq.core.TopicId;
import java.util.List;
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

    /** The topics of each queue of a share group; empty for any other group. */
    default List<QueueTopics> shareGroup(String group) {
        return List.of();
    }

    /** @param shareGroup the share group that consumes the queue, or empty */
    record QueueTopics(
            String queue, String topic, String deadLetterTopic, boolean discards, boolean jobs, String shareGroup) {

        /** A queue holds back the retention of its topic, and keeps writing to its dead-letter topic unless it discards dead records. */
        public List<String> held() {
            return discards ? List.of(topic) : List.of(topic, deadLetterTopic);
        }
    }
}
