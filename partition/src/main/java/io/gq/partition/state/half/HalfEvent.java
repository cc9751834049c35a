package io.gq.partition.state.half;

/** What the leader counts. A retried request is not counted again. */
public enum HalfEvent {
    PREPARED,
    COMMITTED,
    ROLLED_BACK,
    /** A check was sent to a producer. */
    CHECKED,
    DEAD_LETTERED
}
