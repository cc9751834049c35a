package io.gq.broker.amqp;

import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import java.util.function.Supplier;

/** Authorizes one connection. An exchange counts as a topic of its name, and a queue as its topic and a consumer group of its name. */
record Access(Authorizer authorizer, AuditSink audit, Supplier<Principal> caller) {

    Principal principal() {
        return caller.get();
    }

    /** As {@link QueueRef#owner}. */
    String owner() {
        return principal().isAnonymous() ? "" : principal().toString();
    }

    void check(Operation operation, String topic) {
        authorizer.check(principal(), operation, Resource.topic(topic));
    }

    void check(Operation operation, QueueRef queue) {
        if (!isExempt(queue)) {
            conceal(operation, queue);
            check(operation, queue.topic());
            if (operation != Operation.WRITE) {
                authorizer.check(principal(), operation, Resource.group(queue.name()));
            }
        }
    }

    /** Denies a caller who may not describe the queue as if it did not exist. */
    void conceal(Operation operation, QueueRef queue) {
        if (!isExempt(queue)) {
            conceal(operation, queue.topic(), queue.name());
        }
    }

    /** If the caller may not describe the topic, checks the operation on the name that the caller gave. */
    void conceal(Operation operation, String topic, String given) {
        if (!authorizer.allows(principal(), Operation.DESCRIBE, Resource.topic(topic))) {
            check(operation, given);
        }
    }

    /** For a change that needs only permissions whose use the authorizer does not log. */
    void record(String operation, String topic, String detail) {
        audit.record(new AuditEvent(
                AuditEvent.Kind.ADMIN,
                AuditEvent.Outcome.SUCCESS,
                principal(),
                operation,
                Resource.topic(topic).toString(),
                detail));
    }

    /** For a queue that does not exist yet. */
    void checkCreate(String queue, boolean topicExists) {
        conceal(Operation.CREATE, queue, queue);
        check(topicExists ? Operation.READ : Operation.CREATE, queue);
        authorizer.check(principal(), Operation.READ, Resource.group(queue));
    }

    /** Nobody can write an ACL for a name that the broker has just chosen. A reply address is a secret that its consumer has passed on. */
    private boolean isExempt(QueueRef queue) {
        return queue instanceof QueueRef.Replies
                || (queue instanceof QueueRef.InMemory memory
                        && memory.stored().getUser().equals(principal().toString()));
    }
}
