package io.gq.spring;

import org.jspecify.annotations.Nullable;

/** Thrown by a handler to make its job dead without further attempts. It is unchecked, so it rolls back a transaction. */
public class PermanentFailureException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public PermanentFailureException(String message) {
        this(message, null);
    }

    public PermanentFailureException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
