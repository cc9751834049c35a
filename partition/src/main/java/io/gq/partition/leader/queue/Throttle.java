package io.gq.partition.leader.queue;

/** Limits how many records of a queue one partition leases. Thread-safe and quick. */
public interface Throttle {

    /**
     * Returns how many more records may be leased now.
     *
     * @param nowMs the queue's log time
     * @param leased how many the partition's workers hold
     */
    long permits(long nowMs, long leased);

    /** Reports records that an applied entry has leased. */
    void dispatched(long nowMs, long records);
}
