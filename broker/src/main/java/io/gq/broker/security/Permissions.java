package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.TopicId;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks the authorizer for the very topic that a request names.
 *
 * @param names the name of a topic, if there is one with that id: permissions go by name, and a request may give the id alone
 */
record Permissions(Authorizer authorizer, Function<TopicId, Optional<String>> names) {

    boolean allows(Principal principal, Operation operation, String topic) {
        return authorizer.allows(principal, operation, Resource.topic(topic));
    }

    /** @throws BrokerException UNAUTHORIZED if it is not allowed */
    void check(Principal principal, Operation operation, TopicSpec topic) {
        authorizer.check(principal, operation, Resource.topic(name(topic)));
    }

    /** As {@link #check}, with the refusal as a value; null if it is allowed. */
    @Nullable
    BrokerException refusal(Principal principal, Operation operation, TopicSpec topic) {
        try {
            check(principal, operation, topic);
            return null;
        } catch (BrokerException e) {
            return e;
        }
    }

    /** @throws BrokerException UNAUTHORIZED if it is not allowed */
    void checkGroup(Principal principal, Operation operation, String group) {
        authorizer.check(principal, operation, Resource.group(group));
    }

    /** @throws BrokerException UNAUTHORIZED unless the caller may consume the topic */
    void checkFetch(Principal principal, TopicId topic) {
        check(principal, Operation.FETCH, new TopicSpec(Optional.of(topic), ""));
    }

    private String name(TopicSpec topic) {
        return topic.name().isEmpty() ? topic.id().flatMap(names).orElseGet(topic::toString) : topic.name();
    }
}
