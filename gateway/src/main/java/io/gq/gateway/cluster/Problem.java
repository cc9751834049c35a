package io.gq.gateway.cluster;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Locale;

/** An error in the format of RFC 9457, which is also how the result of a call reports one. */
public record Problem(
        String type,
        String title,
        int status,
        String detail,
        String code,
        String name,
        String hint,
        boolean retriable,
        boolean outcomeUnknown) {

    public static Problem of(Throwable failure) {
        BrokerException error = Failures.cause(failure);
        return of(statusOf(error.code()), error.code(), String.valueOf(error.getMessage()));
    }

    public static Problem of(int status, ErrorCode code, String detail) {
        String words = code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return new Problem(
                "urn:gq:error:" + code.number(),
                code.name().charAt(0) + words.substring(1),
                status,
                detail,
                code.label(),
                code.name(),
                code.hint(),
                code.retriable(),
                code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME);
    }

    public BrokerException toException() {
        return new BrokerException(ErrorCode.named(name).orElse(ErrorCode.INTERNAL), detail);
    }

    private static int statusOf(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED, LOGIN_EXPIRED -> 401;
            case UNAUTHORIZED, HTTP_ACCESS_DENIED -> 403;
            case CONFLICT,
                    TOPIC_EXISTS,
                    QUEUE_EXISTS,
                    ROUTE_EXISTS,
                    USER_EXISTS,
                    RECORDS_IN_USE,
                    HALF_MESSAGE_DECIDED,
                    NOTHING_TO_RECOVER,
                    UPGRADE_UNFINISHED,
                    GROUP_NOT_EMPTY,
                    LEASE_LOST,
                    SCALING_REJECTED,
                    UNSUPPORTED_VERSION -> 409;
            case MESSAGE_TOO_LARGE -> 413;
            case THROTTLED -> 429;
            case INTERNAL -> 500;
            default ->
                switch (code.kind()) {
                    case FATAL -> 400;
                    case NOT_FOUND -> 404;
                    case RETRIABLE -> 503;
                    case UNKNOWN_OUTCOME -> 504;
                };
        };
    }
}
