package io.gq.partition.state.queue;

/**
 * The limits for the records of one key.
 *
 * @param running the maximum number leased at a time; 0 for no limit
 * @param everyUs the interval between deliveries; 0 for no limit
 */
public record KeyLimits(int running, long everyUs) {

    public static final KeyLimits NONE = new KeyLimits(0, 0);

    public boolean any() {
        return running != 0 || everyUs != 0;
    }
}
