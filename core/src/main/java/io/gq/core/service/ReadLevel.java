package io.gq.core.service;

/** The consistency level of a read. No level returns uncommitted records. */
public enum ReadLevel {
    /** Any replica serves the read up to its high watermark, never behind the one the reader has already seen. */
    COMMITTED,
    /** Any replica serves the read after a Raft ReadIndex round, so it includes every record acknowledged earlier. */
    LINEARIZABLE,
    /** The leader serves the read without confirming its leadership with a quorum. */
    LEADER
}
