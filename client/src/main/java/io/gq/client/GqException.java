package io.gq.client;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A failed call. {@link #code()} is stable across releases. {@link #outcomeUnknown()} distinguishes a call that may
 * have taken effect from one that definitely did not.
 */
public class GqException extends BrokerException {

    private static final long serialVersionUID = 1L;

    private final boolean retriable;
    private final boolean outcomeUnknown;
    private final String hint;
    private final Duration retryAfter;
    private final boolean deadlineOver;

    /** Creates an exception whose flags and hint are those of the error code. */
    public GqException(ErrorCode code, String message) {
        this(code, message, null);
    }

    /** Creates an exception with a cause, whose flags and hint are those of the error code. */
    public GqException(ErrorCode code, String message, @Nullable Throwable cause) {
        this(
                code,
                message,
                code.retriable(),
                code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME,
                code.hint(),
                Duration.ZERO,
                cause);
    }

    public GqException(
            ErrorCode code,
            String message,
            boolean retriable,
            boolean outcomeUnknown,
            String hint,
            Duration retryAfter,
            @Nullable Throwable cause) {
        this(code, message, retriable, outcomeUnknown, hint, retryAfter, cause, code == ErrorCode.TIMEOUT);
    }

    private GqException(
            ErrorCode code,
            String message,
            boolean retriable,
            boolean outcomeUnknown,
            String hint,
            Duration retryAfter,
            @Nullable Throwable cause,
            boolean deadlineOver) {
        super(code, message, cause);
        this.retriable = retriable;
        this.outcomeUnknown = outcomeUnknown;
        this.hint = hint;
        this.retryAfter = retryAfter;
        this.deadlineOver = deadlineOver;
    }

    /** Returns a copy for which {@link #deadlineOver()} is true. The code still identifies the underlying failure. */
    public GqException atDeadline() {
        return new GqException(
                code(), String.valueOf(getMessage()), retriable, outcomeUnknown, hint, retryAfter, getCause(), true);
    }

    /** Returns true if the call had no effect and a retry may succeed. */
    public boolean retriable() {
        return retriable;
    }

    /** Returns true if the call may or may not have taken effect. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    /** Returns true if the client stopped retrying because the call's deadline expired, whatever the error code. */
    public boolean deadlineOver() {
        return deadlineOver;
    }

    /** Returns a human-readable suggestion for resolving the error, which may be empty. */
    public String hint() {
        return hint;
    }

    /** Returns the minimum backoff that the broker requested before a retry, or zero if it requested none. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
