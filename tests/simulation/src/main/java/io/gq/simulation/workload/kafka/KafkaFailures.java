package io.gq.simulation.workload.kafka;

import io.gq.core.ErrorCode;
import io.gq.simulation.workload.client.CallFailure;
import java.util.Comparator;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/** Turns Kafka's error codes into failures. One is temporary exactly if Kafka's clients would retry it. */
final class KafkaFailures {

    private KafkaFailures() {}

    /** Throws an error at any level of the response. */
    static AbstractResponse check(AbstractResponse response) {
        errorOf(response).ifPresent(error -> {
            throw of(error, response);
        });
        return response;
    }

    static Optional<Errors> errorOf(AbstractResponse response) {
        return response.errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .min(Comparator.naturalOrder());
    }

    static CallFailure of(Errors error, AbstractResponse response) {
        ErrorCode code = codeOf(error);
        return CallFailure.of(code, error + " in " + (code == ErrorCode.INTERNAL ? response : response.apiKey()));
    }

    private static ErrorCode codeOf(Errors error) {
        return switch (error) {
            case REQUEST_TIMED_OUT, COORDINATOR_NOT_AVAILABLE -> ErrorCode.TIMEOUT;
            case UNKNOWN_MEMBER_ID -> ErrorCode.UNKNOWN_MEMBER;
            case FENCED_INSTANCE_ID -> ErrorCode.MEMBER_FENCED;
            case ILLEGAL_GENERATION -> ErrorCode.STALE_GENERATION;
            case REBALANCE_IN_PROGRESS -> ErrorCode.REBALANCE_IN_PROGRESS;
            case FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH -> ErrorCode.STALE_MEMBER_EPOCH;
            case INVALID_PRODUCER_EPOCH, PRODUCER_FENCED -> ErrorCode.PRODUCER_FENCED;
            case INVALID_TXN_STATE, TRANSACTION_ABORTABLE -> ErrorCode.INVALID_TRANSACTION_STATE;
            case INVALID_RECORD_STATE -> ErrorCode.LEASE_LOST;
            default -> error.exception() instanceof RetriableException ? ErrorCode.NOT_READY : ErrorCode.INTERNAL;
        };
    }
}
