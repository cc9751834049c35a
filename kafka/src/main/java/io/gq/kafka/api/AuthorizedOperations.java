package io.gq.kafka.api;

import static io.gq.core.security.Operation.ALTER;
import static io.gq.core.security.Operation.ALTER_CONFIGS;
import static io.gq.core.security.Operation.CLUSTER_ACTION;
import static io.gq.core.security.Operation.CREATE;
import static io.gq.core.security.Operation.DELETE;
import static io.gq.core.security.Operation.DESCRIBE;
import static io.gq.core.security.Operation.DESCRIBE_CONFIGS;
import static io.gq.core.security.Operation.IDEMPOTENT_WRITE;
import static io.gq.core.security.Operation.READ;
import static io.gq.core.security.Operation.WRITE;

import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import java.util.List;

/** The operations that a client may perform on a resource, as Kafka's bit field. Admin tools hide the others. */
public record AuthorizedOperations(Authorizer authorizer) {
    /** The field's value if it was not requested, or the client may not describe the resource. */
    private static final int OMITTED = Integer.MIN_VALUE;

    private static final List<Operation> TOPIC =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<Operation> GROUP = List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<Operation> CLUSTER =
            List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);

    public int topic(RequestContext context, String name) {
        return bits(context, Resource.topic(name), TOPIC, OMITTED);
    }

    public int group(RequestContext context, String name) {
        return bits(context, Resource.group(name), GROUP, OMITTED);
    }

    public int cluster(RequestContext context) {
        return bits(context, Resource.CLUSTER, CLUSTER, 0);
    }

    private int bits(RequestContext context, Resource resource, List<Operation> operations, int hidden) {
        if (!authorizer.allows(context.principal(), DESCRIBE, resource)) {
            return hidden;
        }
        return operations.stream()
                .filter(operation -> authorizer.allows(context.principal(), operation, resource))
                .mapToInt(operation -> 1 << operation.code())
                .sum();
    }
}
