package io.gq.core.service;

/** Which records of transactions a read returns. Records written outside a transaction are returned at both levels. */
public enum Isolation {
    /**
     * Reads up to the last stable offset, which is the first offset of the oldest open transaction. Aborted records are replaced by empty
     * batches that cover their offsets.
     */
    READ_COMMITTED,
    /** Reads up to the high watermark, including the records of open and aborted transactions. */
    READ_UNCOMMITTED
}
