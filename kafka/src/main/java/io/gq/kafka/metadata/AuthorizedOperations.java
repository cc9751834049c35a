package io.gq.kafka.metadata;

import java.util.Arrays;
import org.apache.kafka.common.acl.AclOperation;

/** The operations that a client may perform, as bit fields. Admin tools hide the others. gq has no ACLs, so these are all that apply. */
final class AuthorizedOperations {
    private static final int COMMON = bits(
            AclOperation.CREATE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    static final int TOPIC = COMMON | bits(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE);
    static final int CLUSTER = COMMON | bits(AclOperation.CLUSTER_ACTION, AclOperation.IDEMPOTENT_WRITE);

    private AuthorizedOperations() {}

    private static int bits(AclOperation... operations) {
        return Arrays.stream(operations)
                .mapToInt(operation -> 1 << operation.code())
                .sum();
    }
}
