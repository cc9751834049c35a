package io.gq.core;

/**
 * The offsets to which the CLI and the REST API may reset a consumer group in a partition.
 *
 * @param end the high watermark, which lies past the records of open transactions
 */
public record LogBounds(long start, long end) {

    /** A consumer cannot resume from an offset outside the log, so a reset commits the nearest one inside it. */
    public long nearest(long offset) {
        return Math.max(start, Math.min(end, offset));
    }
}
