package io.gq.client.consumer;

/**
 * A consumer group's committed position in a partition.
 *
 * @param offset the offset of the next record to read
 * @param metadata application-defined text of at most 4,096 characters, or empty
 */
public record CommittedOffset(long offset, String metadata) {

    public CommittedOffset(long offset) {
        this(offset, "");
    }
}
