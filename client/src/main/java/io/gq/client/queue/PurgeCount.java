package io.gq.client.queue;

/**
 * The number of records that a purge removed.
 *
 * @param exact false if a request had to be repeated, usually after a leader change. The failed request may have
 *     removed further records, so the count is then a lower bound
 */
public record PurgeCount(long records, boolean exact) {

    static final PurgeCount NONE = new PurgeCount(0, true);

    PurgeCount plus(PurgeCount other) {
        return new PurgeCount(records + other.records, exact && other.exact);
    }
}
