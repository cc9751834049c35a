package io.gq.client.half;

/** The outcome of the local transaction that belongs to a half message. */
public enum Decision {
    /** The local transaction has committed. The records become visible. */
    COMMIT,
    /** The local transaction has not committed and never can. The records are discarded. */
    ROLLBACK,
    /** The local transaction may still commit, or its outcome cannot be read now. The broker checks again later. */
    UNKNOWN
}
