package io.gq.kafka.fetch;

import io.gq.core.service.Isolation;
import org.apache.kafka.common.protocol.Errors;

/** Decodes the isolation level of Fetch and ListOffsets. */
final class Isolations {
    private Isolations() {}

    static Isolation of(byte level) {
        return switch (level) {
            case 0 -> Isolation.READ_UNCOMMITTED;
            case 1 -> Isolation.READ_COMMITTED;
            default -> throw Errors.INVALID_REQUEST.exception("isolation level: " + level + " (expected: 0 or 1)");
        };
    }
}
