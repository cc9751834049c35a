package io.gq.gateway.cluster;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates and classifies errors. */
public final class Failures {

    private static final int SHOWN_MAX = 100;

    private Failures() {}

    public static BrokerException cause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof BrokerException known
                ? known
                : new BrokerException(ErrorCode.INTERNAL, "Unexpected error: " + cause, cause);
    }

    /** Rethrows the failure unless it has the code. */
    public static void tolerate(Throwable failure, ErrorCode code) {
        if (cause(failure).code() != code) {
            throw cause(failure);
        }
    }

    /** Whether a broker or partition cannot serve a call, in which case the results of the others are still useful. */
    public static boolean isOutage(Throwable failure) {
        ErrorCode code = cause(failure).code();
        return code.retriable() || code == ErrorCode.TIMEOUT || code == ErrorCode.OUTCOME_UNKNOWN;
    }

    /** Rethrows the failure unless it is an outage. */
    public static void tolerateOutage(Throwable failure) {
        if (!isOutage(failure)) {
            throw cause(failure);
        }
    }

    /** Throws the first of a batch's failures, in which null stands for a success. */
    public static void throwFirst(List<@Nullable BrokerException> failures) {
        for (BrokerException failure : failures) {
            if (failure != null) {
                throw failure;
            }
        }
    }

    public static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, message);
    }

    public static BrokerException invalid(String name, Object value, String expected) {
        return invalid(name + ": " + quote(value) + " (expected: " + expected + ")");
    }

    /** Runs code that reports invalid input with an {@link IllegalArgumentException}. */
    public static <T> T parsed(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Names the item of a request that an error is about. */
    public static BrokerException inItem(int index, BrokerException error) {
        return new BrokerException(error.code(), "item " + index + ": " + error.getMessage(), error);
    }

    public static BrokerException invalidCursor(String cursor) {
        return invalid("after", cursor, "the next field of the previous page");
    }

    public static BrokerException conflict(String message) {
        return new BrokerException(ErrorCode.CONFLICT, message);
    }

    public static BrokerException notFound(String kind, Object name) {
        return new BrokerException(ErrorCode.UNKNOWN_RESOURCE, kind + " " + quote(name) + " does not exist.");
    }

    public static String quote(Object value) {
        String text = value.toString();
        return "'" + (text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text) + "'";
    }
}
