package io.gq.kafka.api;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Resolves the topic names and ids of Kafka requests. Internal topics do not exist for Kafka clients. Thread-safe. */
public final class TopicLookup {
    private final TopicService topics;

    public TopicLookup(TopicService topics) {
        this.topics = topics;
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.value().getMostSignificantBits(), id.value().getLeastSignificantBits());
    }

    public static TopicId id(Uuid uuid) {
        return new TopicId(new UUID(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits()));
    }

    /** @throws BrokerException UNKNOWN_TOPIC, UNAUTHORIZED or NOT_READY */
    public TopicDescription byName(Principal principal, String name) {
        return topics.describe(principal, spec(name));
    }

    /** @throws BrokerException UNKNOWN_TOPIC_ID, UNAUTHORIZED or NOT_READY */
    public TopicDescription byId(Principal principal, Uuid id) {
        return topics.describe(principal, spec(principal, id));
    }

    /** Names a topic for a service call, which checks that it exists. */
    public TopicSpec spec(String name) {
        if (TopicName.isInternal(name)) {
            throw new BrokerException(ErrorCode.UNKNOWN_TOPIC, "topic '" + name + "' does not exist");
        }
        return TopicSpec.named(name);
    }

    /**
     * Returns the name and id of a topic without describing its partitions.
     *
     * @throws BrokerException UNKNOWN_TOPIC_ID, UNAUTHORIZED or NOT_READY
     */
    public TopicSpec spec(Principal principal, Uuid uuid) {
        TopicId id = id(uuid);
        return topics.nameOf(principal, id)
                .filter(name -> !TopicName.isInternal(name))
                .map(name -> new TopicSpec(Optional.of(id), name))
                .orElseThrow(() -> new BrokerException(ErrorCode.UNKNOWN_TOPIC_ID, "no topic has the id " + uuid));
    }
}
