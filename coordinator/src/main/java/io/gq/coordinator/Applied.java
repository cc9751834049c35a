package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.TransactionRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a command came to. A refusal is a value: every replica comes to it.
 *
 * @param error why the group did not change; null if it did
 * @param refused partitions whose offsets were not committed, though others may have been
 * @param transaction the transactional id as the command left it; null for other commands
 */
record Applied(
        @Nullable ErrorCode error,
        String message,
        List<Refused> refused,
        @Nullable TransactionRecord transaction) {

    Applied(@Nullable ErrorCode error, String message, List<Refused> refused) {
        this(error, message, refused, null);
    }

    static Applied of(TransactionRecord transaction) {
        return new Applied(null, "", List.of(), transaction);
    }

    static final Applied DONE = new Applied(null, "", List.of());

    record Refused(ByteString topic, int partition, ErrorCode error, String message) {}

    static Applied refused(ErrorCode error, String message) {
        return new Applied(error, message, List.of());
    }

    /** @throws BrokerException if the command was refused */
    Applied orThrow() {
        if (error != null) {
            throw asException();
        }
        return this;
    }

    /** Of a refusal. */
    BrokerException asException() {
        return new BrokerException(Objects.requireNonNull(error), message);
    }
}
