package io.gq.spring;

import org.jspecify.annotations.Nullable;

/** Reports that a job has no result to return, and that waiting longer would not change this. */
public final class JobResultException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Why there is no result. */
    public enum Reason {
        /** The job failed permanently. The message has the cause of its last attempt. */
        DEAD,
        CANCELLED,
        /** The job was never enqueued, or the queue no longer remembers how it ended. */
        UNKNOWN,
        /** The job completed, but its result was larger than 64 KB or could not be serialized. The message has the reason. */
        DROPPED,
        /** The job completed, but its result does not fit the requested type. */
        UNREADABLE
    }

    private final Reason reason;

    JobResultException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
