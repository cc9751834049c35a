package io.gq.core;

/**
 * What brokers write for others, or leave on their disks, that versions of a lower feature level do not understand. It is written only
 * where {@link Features#has} says that the whole cluster is ready for it; until then everything stays in the form that was there before,
 * and a broker may go back to its old version.
 *
 * <p>What was released keeps its level and its meaning for ever. What is new comes at {@link #LEVEL_KNOWN}, and with its line in
 * docs/reference/versions.md. The first thing added after a release raises that level by one.
 */
public enum Feature {
    /** Raising the level itself: the command for it, and the mark in each data directory that keeps older versions away from it. */
    FEATURE_LEVELS(2),
    /** Consumer groups: the coordinator's topic, and what lies in it. */
    CONSUMER_GROUPS(2),
    /** Queues: their commands in the controller's log, and what partitions keep of them. */
    QUEUES(2),
    /** Records that wait for their time: the entries that hold and deliver them, and what partitions keep of them. */
    DELAYS(2),
    /** Batches known by their content: what entries and partitions say of it. */
    DEDUPLICATION(2),
    /** A consumer group records its subscription, so that topics created later are read from their first record. */
    GROUP_SUBSCRIPTIONS(3),
    /** Kafka's consumer protocol, share groups, group settings, and deleting offsets of a group that has members. */
    KAFKA_GROUPS(3),
    /** The trim command that deletes records on request, unless a feature still holds them. */
    RECORD_DELETION(3),
    /** Topic settings that are stored only to be reported to Kafka clients. */
    KAFKA_TOPIC_SETTINGS(3),
    /** Compacted topics: their command, and the progress of the cleaner in checkpoints and snapshots. */
    COMPACTION(3),

    /** The write-ahead log, which after a crash may hold the only copy of a group's latest entries and vote. */
    WRITE_AHEAD_LOG(3),
    /** Limits on the replicas per broker, in the commands that create partitions. */
    REPLICA_CAPACITY(3),
    /** Replica moves: their commands in the controller's log, and the assignment that a partition records in its own. */
    REPLICA_MOVES(3),
    /** Joining, draining, removing and rebalancing brokers: the roster in the controller's log. */
    SCALING(3),
    /** Transactions: their commands in the coordinator's log, and transactional batches and markers in partitions. */
    TRANSACTIONS(3),
    /** Users, credentials, ACLs, quotas, tenants and the security mode in the controller's log. */
    SECURITY(3),
    /** Backups: the time of the last restore point in the controller's log, and the calls that export partitions. */
    BACKUPS(3),
    /** Half messages: their changes in appends, the command for their checks, and their rows. */
    HALF_MESSAGES(3),
    /** Content routes: their command in the controller's log, and their commands and rows in partitions. */
    ROUTES(3),
    /** Topics that are restored or imported: their state in the controller's log, and the command that loads a partition's tables. */
    LOADING(3),
    /** Queue, job and delay tables that are read from the state store, and the commands and queue operations that depend on them. */
    STORED_TABLES(3),
    /** The group settings for a share group's isolation level and dead letters. */
    SHARE_GROUP_SETTINGS(4),
    /** A share group's dead-letter topic is named within the prefix of the tenant whose topic it reads. */
    TENANT_SHARE_LETTERS(4),
    /** The cleanup policy {@code none}, under which older brokers would apply retention. */
    NO_CLEANUP(4),
    /** Annotations of loaded topics, in which a mirror records its options and the offsets at which a copy was opened. */
    LOAD_ANNOTATIONS(4),
    /** Trims and compactions that name their metadata version, and the controller command that skips lost versions. */
    METADATA_VERSIONS(4),
    /** Record batches, and the Raft entries that carry them, of more than 1,984 KB. */
    LARGE_BATCHES(4),
    /** The queue step that adds random bits to the token of a lease. */
    SALTED_LEASE_TOKENS(4),
    /** The command that gives a transactional id a new producer id together with its next epoch. */
    PRODUCER_ID_RENEWAL(4),
    /** Committed leader epochs and offsets below -1, and transactional commits that require a group without members. */
    COMMIT_DETAILS(4),
    /** Coordinator commands that span several records, and the larger groups that depend on them. */
    LARGE_GROUPS(4),
    /** The call with which a coordinator confirms that the participants still have what a transaction wrote. */
    COMMIT_CHECK(4),
    /** The queue operations and rows that keep track of dead letters whose topic is deleted, until it is restored. */
    DETACHED_LETTERS(4),
    /** The names under which a restored queue wrote its earlier dead letters. */
    FORMER_QUEUE_NAMES(4),
    /** The records of the write-ahead log that hold payloads and rolls of Raft log files. */
    JOURNALED_PAYLOADS(4),
    /** The record of the write-ahead log that creates a partition, and the founders' votes for its first leader. */
    JOURNALED_CREATION(4),
    /** The times of jobs, results of up to 64 KB, and failure causes that hold a stack trace. */
    JOB_DETAILS(4),
    /** Batches of jobs: their counters in queues, and their delayed members and completion jobs in the delay index. */
    JOB_BATCHES(4),
    /** The status of a named schedule: whether it is paused, and when it last fired. */
    SCHEDULE_STATUS(4),
    /** Identity providers in the controller's log, and their users' roles in forwarded calls. */
    ISSUERS(4),
    /** The calls that check a change without making it. */
    DRY_RUNS(4),

    /** Tiered topics: their settings, the store's marker in the controller's log, and the commands and rows of their extents. */
    TIERING(4),
    /** Backfill queues: their time range in the controller's log, and the step and rows that end them in a partition. */
    QUEUE_RANGES(4),

    /** The file that records where each log of a Raft server ends, and the filler in the write-ahead log. */
    SYNC_WITNESSES(5),
    /** The call that restarts a group from one surviving replica. */
    SURVIVOR_RECOVERY(5),
    /** The store's marker is renewed through the controller's log, and an operator can adopt the store. */
    MARKER_RENEWAL(5),
    /** Commands that name the transaction, topic or other object that they act on by its identity. */
    NAMED_IDENTITIES(5),
    /** A queue remembers its recent settlements, so that one that is sent again succeeds. */
    REPEATED_SETTLEMENTS(5),
    /** A job's stored result records that it is text, or why it was dropped. */
    RESULT_KINDS(5),
    /** The steps and waits of jobs, the copies of their records, and debouncing. */
    WORKFLOWS(5),
    /** The settings of queues that are stored by name. */
    QUEUE_CONFIG(5),
    /** AMQP's exchanges, bindings and in-memory queues in the controller's log, and the stream that carries its requests between brokers. */
    AMQP(5);

    /** Of the first release, and of every cluster it founded. */
    public static final int LEVEL_FIRST = 1;

    /** The highest level this version knows: it understands everything up to it, and nothing above. */
    public static final int LEVEL_KNOWN = 5;

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    /** The lowest level of a cluster that has it. */
    public int level() {
        return level;
    }
}
