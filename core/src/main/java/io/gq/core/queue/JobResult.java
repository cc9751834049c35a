package io.gq.core.queue;

/**
 * What a worker reports for a completed job.
 *
 * @param text the result, or the reason if it was dropped
 */
public record JobResult(Kind kind, String text) {

    /** The reason for dropping a result of more than {@link Settlement#RESULT_BYTES_MAX}. */
    public static final String TOO_LARGE = "it is larger than 64 KB";

    /** Starts a stored result that records its kind. Unicode reserves it for internal use. */
    public static final String STORED_KIND_PREFIX = "\uFFFF";

    public static final JobResult NONE = new JobResult(Kind.UNMARKED, "");

    public enum Kind {
        /** The libraries decode it as JSON if it parses. */
        UNMARKED,
        TEXT,
        /** The job has completed, but its result is not stored. */
        DROPPED
    }

    /** Reads the fields that carry a result between processes. An empty reason means that it was not dropped. */
    public static JobResult of(String result, boolean isText, String droppedReason) {
        return droppedReason.isEmpty()
                ? new JobResult(isText ? Kind.TEXT : Kind.UNMARKED, result)
                : new JobResult(Kind.DROPPED, droppedReason);
    }

    /** Returns the result for a peer that may not know kinds, and recognizes a dropped one by {@link Settlement#RESULT_DROPPED}. */
    public String plainText() {
        return kind == Kind.DROPPED ? Settlement.RESULT_DROPPED : text;
    }

    /** Returns the empty string unless the result was dropped. */
    public String droppedReason() {
        return kind == Kind.DROPPED ? text : "";
    }

    /** Returns the line that stands for a dropped result in a job's history. */
    public static String notice(String droppedReason) {
        return droppedReason.equals(TOO_LARGE)
                ? Settlement.RESULT_DROPPED
                : "[The result was not stored: " + droppedReason + "]";
    }
}
