package io.gq.client.consumer;

/**
 * The result of an offset lookup.
 *
 * @param timestampMs the timestamp of the matching record, or -1 if none matched and the offset is the end offset
 */
public record FoundOffset(long offset, long timestampMs) {}
