package io.gq.core.route;

/**
 * How far a route has copied one source partition, according to that partition's leader.
 *
 * @param offset every record below it has been routed
 * @param endOffset the high watermark
 * @param revision the latest revision of the route that the partition has logged
 * @param copying whether records are in flight
 * @param error why the partition is stalled; empty if it is not
 */
public record RouteProgress(int partition, long offset, long endOffset, long revision, boolean copying, String error) {
    /** Returns the number of offsets that have not been routed yet. */
    public long lag() {
        return Math.max(0, endOffset - offset);
    }

    public boolean stalled() {
        return !error.isEmpty();
    }
}
