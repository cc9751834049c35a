package io.gq.partition.leader.queue;

/** A throttle whose permits move between partitions, so it must know of every permit that may still become a lease. */
public interface SharedThrottle extends Throttle {

    /**
     * A partition's state.
     *
     * @param ready an estimate of the records that could be leased without a limit
     * @param priority the highest among them
     * @param workersWaiting whether a lease request is waiting
     */
    record Load(long leased, long ready, int priority, boolean workersWaiting) {}

    /** Called with the tables locked, so loads arrive in order, and always before {@link #dispatched}. */
    void observe(Load load);

    /** Reports the observed load to the allocator if it has changed. Called without locks. */
    void report();

    /** Sets all usable permits aside for a draft, and returns their number. */
    long reserve();

    /** Ends the reservation. The permits used count as leased until this entry or a later one has been applied. */
    void drafted(long used);
}
