package io.gq.core.queue;

import java.time.Duration;

/**
 * What a worker or an operator reports about a range of records.
 *
 * @param to exclusive
 * @param token the token of their lease
 * @param delay for RELEASE and RETRY the time until redelivery, for EXTEND and START the new lease duration; zero for the queue's default
 * @param text for RETRY and REJECT the cause, for ACKNOWLEDGE the result, for EXTEND the progress
 * @param resultKind for ACKNOWLEDGE, what the text is
 */
public record Settlement(
        Kind kind,
        int partition,
        long from,
        long to,
        long token,
        Duration delay,
        String text,
        JobResult.Kind resultKind) {

    /** The largest result that is stored, in UTF-8. A larger one completes the job with {@link #RESULT_DROPPED}. */
    public static final int RESULT_BYTES_MAX = 64 << 10;

    /** Stands for a dropped result in a job's history, whatever the {@linkplain Job#droppedReason reason}. */
    public static final String RESULT_DROPPED = "[The result was larger than 64 KB and was not stored.]";

    /** In characters, the longest result for more than one record, and the longest that feature level 3 stores. */
    public static final int RESULT_MAX = 4_000;

    /** Longer causes are shortened to this many characters, and below feature level 4 to {@link #TEXT_MAX}. */
    public static final int CAUSE_MAX = 4_000;

    /** Longer progress reports are shortened to this many characters. */
    public static final int TEXT_MAX = 500;

    public enum Kind {
        ACKNOWLEDGE,
        /** Returns records that were not processed; counts no attempt. */
        RELEASE,
        /** Reports a failed attempt. */
        RETRY,
        EXTEND,
        /** Dead-letters the records without further attempts. */
        REJECT,
        /** Releases what the lease request with the number {@code token} was granted, because its response was lost. Ignores the offsets. */
        UNRECEIVED,
        /** Cancels one record, even if it is leased. Ignores the token. */
        CANCEL,
        /** Like EXTEND, and confirms that the worker is about to process the records. See {@link LeaseRequest#confirmsStart}. */
        START,
        /** Ends the retry backoff of one record. Ignores the token. */
        RUN_NOW,
        /** Like UNRECEIVED, for a broken stream: keeps the leases whose token is at most {@code from}, which the worker received. */
        UNRECEIVED_AFTER
    }

    /** Creates a settlement whose result, if any, is unmarked. */
    public Settlement(Kind kind, int partition, long from, long to, long token, Duration delay, String text) {
        this(kind, partition, from, to, token, delay, text, JobResult.Kind.UNMARKED);
    }
}
