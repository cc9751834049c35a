package io.gq.testing.history;

/** What can be wrong with a history. */
public enum FindingKind {
    /** Acknowledged, and gone, from before the first acknowledged record that is still there. */
    LOST_PREFIX,
    /** Acknowledged, and gone, though acknowledged records before and after it are there. */
    LOST_MIDDLE,
    /** Acknowledged, and gone, from after the last acknowledged record that is still there. */
    LOST_TAIL,
    /** Seen, though nobody tried to append it, or the append was refused for certain. */
    PHANTOM,
    /** Two observers (an acknowledgement, a reader, a replica, the final read) disagree on what lies at an offset. */
    DIVERGENCE,
    /** One append lies at two offsets. */
    DUPLICATE,
    /** Acknowledged appends of one producer lie in another order than it made them. */
    PRODUCER_ORDER,
    /** A reader saw offsets that do not grow. */
    READ_ORDER,
    /** A reader went past a record that is there. */
    READ_SKIP,
    /** A reader saw a record that was not there in the end. */
    UNCOMMITTED_READ,
    /** An append that began after another was acknowledged lies before it. */
    REAL_TIME_ORDER,
    /** A linearizable answer did not cover what had been acknowledged, or went back behind an earlier answer. */
    STALE_READ,
    /** A consumer group went past a record that none of its members had been given. */
    GROUP_SKIP,
    /** What a consumer group had committed went back. */
    GROUP_COMMIT_BACK,
    /** A queue is done with a record that no worker acknowledged and that is no dead letter. */
    QUEUE_LOST,
    /** A record lies among the dead letters of a queue more than once. */
    QUEUE_DEAD_TWICE,
    /** A queue counted failures of a record that cannot have been, or forgot some, or gave a record out too often. */
    QUEUE_ATTEMPTS,
    /** A queue gave a record out that had been settled for good. */
    QUEUE_GIVEN_AFTER_SETTLED,
    /** A record of a queue was settled for good under two leases. */
    QUEUE_SETTLED_TWICE,
    /** Two workers had the same record of a queue at the same time, each by a lease that counted. */
    QUEUE_HELD_TWICE,
    /** A queue was not done with all its records in the end. */
    QUEUE_NOT_DRAINED,
    /** A job was acknowledged and never ended, or its queue does not know it. */
    JOB_LOST,
    /** An id that was enqueued more than once was given out as more than one job. */
    JOB_TWICE,
    /** A queue tells of another end of a job than its worker was told, or whoever cancelled it. */
    JOB_MISTOLD,
    /** A {@code read_committed} consumer saw a record of a transaction that was aborted or still open. */
    ABORTED_READ,
    /** Only a part of a transaction took effect. */
    TRANSACTION_TORN,
    /** A committed transaction is missing, or a consumer skipped one of its records. */
    TRANSACTION_LOST,
    /** A write of a transaction is visible twice. */
    TRANSACTION_DOUBLED,
    /** The last stable offset stays below the high watermark after every transaction has ended or timed out. */
    STABLE_OFFSET_STUCK,
    /** A compacted replica holds a value without the later tombstone that deleted its key. */
    KEY_REVIVED,
    /** A compacted replica lacks the latest acknowledged value of a key. */
    LATEST_VALUE_LOST,
    /** A delayed record was acknowledged and never came. */
    DELAYED_LOST,
    /** A delayed record came more than once. */
    DELAYED_TWICE,
    /** A delayed record came before its time. */
    DELAYED_EARLY,
    /** A target of a route lacks a record that the rules send to it. */
    ROUTE_LOST,
    /** A target of a route has two copies of a record. */
    ROUTE_DUPLICATED,
    /** The copies from one source partition are out of order in a target partition. */
    ROUTE_ORDER,
    /** A copy differs from its original, has none, or is in a target that the rules do not send it to. */
    ROUTE_WRONG_COPY,
    /** A half message was committed and not delivered. */
    HALF_LOST,
    /** A record of a half message was delivered twice. */
    HALF_DUPLICATED,
    /** A half message was delivered although it was rolled back, or before its local transaction committed. */
    HALF_UNCOMMITTED,
    /** The delivered records of a half message are incomplete, or not consecutive in one partition. */
    HALF_TORN,
    /** A half message stays undecided although a producer answers its checks. */
    HALF_UNDECIDED,
    /** A broker accepted a request after it had applied the withdrawal of the permission. */
    ACCESS_AFTER_WITHDRAWAL,
    /** A broker rejected a permission that it had accepted before and that was not withdrawn. */
    ACCESS_LOST,
    /** The metadata version of a running broker fell. */
    METADATA_REGRESSED,
    /** A restored backup lacks a record that was acknowledged before the backup started. */
    BACKUP_INCOMPLETE,
    /** A restored backup is not a prefix of the original, or holds a part of a transaction. */
    BACKUP_INCONSISTENT,
    /** A Raft group acknowledged a write while a majority of its voters was stopped. */
    COMMIT_WITHOUT_QUORUM,
    /** A Raft group made no progress although a majority of its voters was running. */
    STALLED_WITH_QUORUM,
    /** The memory, threads or files of a broker kept growing under a steady load. */
    RESOURCE_GROWTH
}
