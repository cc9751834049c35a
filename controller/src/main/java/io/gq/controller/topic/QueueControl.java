package io.gq.controller.topic;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.Decision;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.image.Wire;
import io.gq.core.ErrorCode;
import io.gq.core.service.Identity;
import io.gq.proto.v1.AlterQueueCommand;
import io.gq.proto.v1.DeleteQueueCommand;
import io.gq.proto.v1.PutQueueCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Creates, alters and deletes queues. Queue names are unique in the cluster. Deleting a topic deletes its queues. */
public final class QueueControl {

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");

    private QueueControl() {}

    public static Decision put(ClusterImage image, PutQueueCommand command, long timestampMs) {
        QueueImage queue;
        TopicImage topic;
        try {
            queue = Wire.queue(command.getQueue());
            topic = image.topic(Wire.topicId(command.getTopicId())).orElse(null);
        } catch (IllegalArgumentException e) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, "queue: " + e.getMessage());
        }
        Optional<String> nameError = nameError(queue.name());
        if (nameError.isPresent()) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, nameError.get());
        }
        if (topic == null) {
            return Decision.refused(
                    image, ErrorCode.UNKNOWN_TOPIC, "the topic of queue '" + queue.name() + "' does not exist");
        }
        if (topic.loading()) {
            return Decision.refused(
                    image,
                    ErrorCode.TOPIC_LOADING,
                    "Topic '" + topic.name() + "' cannot have queues while it is loading.");
        }
        if (image.amqp().queue(queue.name()).isPresent()) {
            return Decision.refused(
                    image,
                    ErrorCode.QUEUE_EXISTS,
                    "queue '" + queue.name() + "' already exists as an exclusive or auto-delete AMQP queue");
        }
        PlacedQueue present = image.queue(queue.name()).orElse(null);
        if (present != null && !present.queue().id().equals(queue.id())) {
            List<QueueImage> others = new ArrayList<>(topic.queues());
            if (!Wire.queue(present.queue()).getQueueId().equals(command.getReplaces())
                    || !others.remove(present.queue())) {
                return Decision.refused(image, ErrorCode.QUEUE_EXISTS, existsMessage(present));
            }
            return store(image, topic.withQueues(others), queue, timestampMs);
        }
        return store(image, topic, queue, timestampMs);
    }

    /** The error message for a name that is taken. */
    public static String existsMessage(PlacedQueue present) {
        return "queue '" + present.queue().name() + "' already exists on topic '"
                + present.topic().name() + "'";
    }

    /** The error message for an invalid queue name. */
    public static Optional<String> nameError(String name) {
        if (NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        String shown = name.length() > 64 ? name.substring(0, 64) + "..." : name;
        return Optional.of("queue: '" + shown + "' (expected: 1 to 200 characters of [a-zA-Z0-9._-])");
    }

    public static Decision alter(ClusterImage image, AlterQueueCommand command, long timestampMs) {
        QueueImage expected;
        QueueImage altered;
        try {
            expected = Wire.queue(command.getExpected());
            altered = expected.withPolicy(Wire.queue(command.getAltered()).policy());
        } catch (IllegalArgumentException e) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, "queue: " + e.getMessage());
        }
        PlacedQueue present = image.queue(expected.name()).orElse(null);
        if (present == null || !present.queue().id().equals(expected.id())) {
            return Decision.refused(
                    image, ErrorCode.UNKNOWN_QUEUE, "Queue '" + expected.name() + "' has been deleted.");
        }
        return present.queue().equals(expected) && !altered.equals(expected)
                ? store(image, present.topic(), altered, timestampMs)
                : Decision.accepted(image);
    }

    private static Decision store(ClusterImage image, TopicImage topic, QueueImage queue, long timestampMs) {
        List<QueueImage> queues = new ArrayList<>(topic.queues());
        queues.removeIf(other -> other.id().equals(queue.id()));
        queues.add(queue);
        return Decision.accepted(
                image.change(timestampMs).topic(topic.withQueues(queues)).build());
    }

    public static Decision delete(ClusterImage image, DeleteQueueCommand command, long timestampMs) {
        PlacedQueue present = image.queue(command.getName()).orElse(null);
        if (present == null) {
            return Decision.refused(image, ErrorCode.UNKNOWN_QUEUE, "queue '" + command.getName() + "' does not exist");
        }
        Identity found = present.queue().identity();
        if (!command.getQueueId().isEmpty() && !command.getQueueId().equals(found.id())) {
            return Decision.refused(
                    image, ErrorCode.CONFLICT, String.valueOf(found.replaced().getMessage()));
        }
        List<QueueImage> queues = new ArrayList<>(present.topic().queues());
        queues.remove(present.queue());
        return Decision.accepted(image.change(timestampMs)
                .topic(present.topic().withQueues(queues))
                .build());
    }
}
