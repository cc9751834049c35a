package io.gq.client.jobs;

/** Fails an attempt. The message is stored as the cause, without a class name. */
public final class JobFailedException extends Exception {

    private static final long serialVersionUID = 1L;

    private final boolean permanent;

    /** Creates a failure after which the job is retried if it has attempts left. */
    public JobFailedException(String cause) {
        this(cause, false);
    }

    private JobFailedException(String cause, boolean permanent) {
        super(cause);
        this.permanent = permanent;
    }

    /** Creates a failure that turns the job into a dead letter without further attempts. */
    public static JobFailedException permanent(String cause) {
        return new JobFailedException(cause, true);
    }

    /** Returns false for a {@linkplain #permanent(String) permanent} failure. */
    public boolean retriable() {
        return !permanent;
    }
}
