package io.gq.kafka.group;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.kafka.api.KafkaErrors;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/** The error codes that differ between group APIs. Everything else follows {@link KafkaErrors#ofCoordinator}. */
public final class GroupErrors {

    private static final Map<ErrorCode, Errors> SERVER_ASSIGNED = Map.of(
            ErrorCode.PROTOCOL_MISMATCH, Errors.GROUP_ID_NOT_FOUND,
            ErrorCode.MESSAGE_TOO_LARGE, Errors.GROUP_MAX_SIZE_REACHED,
            ErrorCode.STALE_MEMBER_EPOCH, Errors.FENCED_MEMBER_EPOCH,
            ErrorCode.INSTANCE_IN_USE, Errors.UNRELEASED_INSTANCE_ID,
            ErrorCode.UNKNOWN_ASSIGNOR, Errors.UNSUPPORTED_ASSIGNOR,
            ErrorCode.INVALID_PATTERN, Errors.INVALID_REGULAR_EXPRESSION,
            ErrorCode.NOT_READY, Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private static final Map<ErrorCode, Errors> COMMIT = Map.of(
            ErrorCode.PROTOCOL_MISMATCH, Errors.GROUP_ID_NOT_FOUND,
            ErrorCode.MESSAGE_TOO_LARGE, Errors.INVALID_COMMIT_OFFSET_SIZE,
            ErrorCode.STALE_MEMBER_EPOCH, Errors.STALE_MEMBER_EPOCH,
            ErrorCode.GROUP_NOT_EMPTY, Errors.UNKNOWN_MEMBER_ID);

    private GroupErrors() {}

    /** For the consumer and share protocols. */
    public static Errors ofServerAssigned(Throwable failure) {
        return map(SERVER_ASSIGNED, failure);
    }

    static Errors ofJoin(Throwable failure) {
        return map(Map.of(ErrorCode.MESSAGE_TOO_LARGE, Errors.GROUP_MAX_SIZE_REACHED), failure);
    }

    public static Errors ofCommit(Throwable failure) {
        return map(COMMIT, failure);
    }

    /** Clients do not retry ListGroups or ListTransactions after NOT_COORDINATOR. */
    public static Errors ofList(Throwable failure) {
        Errors error = KafkaErrors.ofCoordinator(failure);
        return error == Errors.NOT_COORDINATOR ? Errors.COORDINATOR_LOAD_IN_PROGRESS : error;
    }

    private static Errors map(Map<ErrorCode, Errors> special, Throwable failure) {
        return KafkaErrors.cause(failure) instanceof BrokerException e && special.containsKey(e.code())
                ? special.get(e.code())
                : KafkaErrors.ofCoordinator(failure);
    }
}
