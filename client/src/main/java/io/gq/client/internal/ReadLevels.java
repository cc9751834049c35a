package io.gq.client.internal;

import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import io.gq.proto.v1.TransactionIsolation;

/** Read levels as the wire writes them. */
public final class ReadLevels {

    private ReadLevels() {}

    public static TransactionIsolation toWire(Isolation isolation) {
        return switch (isolation) {
            case READ_COMMITTED -> TransactionIsolation.TRANSACTION_ISOLATION_READ_COMMITTED;
            case READ_UNCOMMITTED -> TransactionIsolation.TRANSACTION_ISOLATION_READ_UNCOMMITTED;
        };
    }

    public static io.gq.proto.v1.ReadLevel toWire(ReadLevel level) {
        return switch (level) {
            case COMMITTED -> io.gq.proto.v1.ReadLevel.READ_LEVEL_COMMITTED;
            case LINEARIZABLE -> io.gq.proto.v1.ReadLevel.READ_LEVEL_LINEARIZABLE;
            case LEADER -> io.gq.proto.v1.ReadLevel.READ_LEVEL_LEADER;
        };
    }
}
