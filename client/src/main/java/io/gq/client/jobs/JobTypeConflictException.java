package io.gq.client.jobs;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.time.Duration;

/** Reports that a job was not enqueued, because the queue knows its key and id as a job of another type. Its code is INVALID_REQUEST. */
public final class JobTypeConflictException extends GqException {

    private static final long serialVersionUID = 1L;

    private final String id;
    private final String type;
    private final String knownType;

    public JobTypeConflictException(String id, String type, String knownType) {
        super(
                ErrorCode.INVALID_REQUEST,
                "Job '" + id + "' " + describe(type) + " was not enqueued, because the queue knows a job "
                        + describe(knownType) + " with that id.",
                false,
                false,
                "give each type its own ids, for example by starting them with the type",
                Duration.ZERO,
                null);
        this.id = id;
        this.type = type;
        this.knownType = knownType;
    }

    private static String describe(String type) {
        return type.isEmpty() ? "without a type" : "of type '" + type + "'";
    }

    public String id() {
        return id;
    }

    /** Returns the type of the job that was submitted, or the empty string. */
    public String type() {
        return type;
    }

    /** Returns the type of the job in the queue, or the empty string. */
    public String knownType() {
        return knownType;
    }
}
