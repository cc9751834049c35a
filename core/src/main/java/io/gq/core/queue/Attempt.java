package io.gq.core.queue;

/**
 * How an attempt to process a record ended.
 *
 * @param endedMs the leader's wall time
 * @param worker empty if no worker held the record
 * @param text the cause of the failure, or the result of the attempt that completed the record
 */
public record Attempt(long endedMs, String worker, String text) {}
