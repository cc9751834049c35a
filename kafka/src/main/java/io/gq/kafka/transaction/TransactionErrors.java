package io.gq.kafka.transaction;

import io.gq.core.ErrorCode;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.group.GroupErrors;
import org.apache.kafka.common.protocol.Errors;

/** The error codes of the requests that a transactional producer sends to coordinators. */
final class TransactionErrors {
    static final int MEMBER_EPOCH_VERSION_MIN = 6;
    private static final int ABORTABLE_OFFSETS_VERSION_MIN = 4;

    private TransactionErrors() {}

    static Errors of(Throwable failure) {
        return KafkaErrors.is(failure, ErrorCode.TRANSACTION_COMPLETING)
                ? Errors.CONCURRENT_TRANSACTIONS
                : KafkaErrors.ofCoordinator(failure);
    }

    /** @param knowsFenced whether the request's version has PRODUCER_FENCED */
    static Errors of(Throwable failure, boolean knowsFenced) {
        Errors error = of(failure);
        return knowsFenced && error == Errors.INVALID_PRODUCER_EPOCH ? Errors.PRODUCER_FENCED : error;
    }

    /** For TxnOffsetCommit. Before version 6, a stale member of a KIP-848 group gets the error of a classic one. */
    static Errors ofOffsets(Throwable failure, int version) {
        if (KafkaErrors.is(failure, ErrorCode.INVALID_TRANSACTION_STATE) && version >= ABORTABLE_OFFSETS_VERSION_MIN) {
            return Errors.TRANSACTION_ABORTABLE;
        }
        if (KafkaErrors.is(failure, ErrorCode.TRANSACTION_COMPLETING)) {
            return Errors.COORDINATOR_LOAD_IN_PROGRESS;
        }
        Errors error = GroupErrors.ofCommit(failure);
        return version < MEMBER_EPOCH_VERSION_MIN
                        && (error == Errors.STALE_MEMBER_EPOCH || error == Errors.GROUP_ID_NOT_FOUND)
                ? Errors.ILLEGAL_GENERATION
                : error;
    }
}
