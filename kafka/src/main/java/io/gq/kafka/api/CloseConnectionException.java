package io.gq.kafka.api;

/** Closes the connection instead of responding, for failures that the protocol has no other way to report. */
public final class CloseConnectionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CloseConnectionException(String reason) {
        super(reason);
    }
}
