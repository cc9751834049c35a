package io.gq.broker.grpc;

import io.gq.core.service.MetadataStatus;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListRoutesResponse;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ListTopicsResponse;
import java.util.Set;

/** What becomes of the administrative listings while the controller has not confirmed the broker's metadata. */
final class UnconfirmedListings {

    /** Changes that select their objects from a list, and would succeed with too few. */
    private static final Set<String> SELECTING = Set.of("gq.v1.Security/DeleteAcls", "gq.v1.Moves/Cancel");

    private UnconfirmedListings() {}

    static boolean rejects(String method, Object request, MetadataStatus status) {
        if (request instanceof ListTopicsRequest topics) {
            // Clients before 0.5.0 list the topics before they enqueue jobs.
            return !topics.getLastKnown() && status != MetadataStatus.LAST_KNOWN;
        }
        if (request instanceof ListQueuesRequest queues) {
            // Clients read the feature level from the smallest page.
            boolean probe = queues.getMax() == 1 && queues.getAfter().isEmpty() && status != MetadataStatus.REPLAYING;
            return queues.getName().isEmpty() && !probe;
        }
        if (request instanceof ListRoutesRequest routes) {
            return routes.getName().isEmpty();
        }
        return method.contains("/List") || SELECTING.contains(method);
    }

    /** Whether the response reports an absence by being empty. */
    static boolean foundNothing(Object response) {
        return (response instanceof ListQueuesResponse queues && queues.getQueuesCount() == 0)
                || (response instanceof ListRoutesResponse routes && routes.getRoutesCount() == 0);
    }

    @SuppressWarnings("unchecked") // each builder returns the type that it started from
    static <A> A marked(A response) {
        if (response instanceof ListTopicsResponse topics) {
            return (A) topics.toBuilder().setLastKnown(true).build();
        }
        return response instanceof ListQueuesResponse queues
                ? (A) queues.toBuilder().setLastKnown(true).build()
                : response;
    }
}
