package io.gq.core;

import java.util.Optional;

/**
 * The errors that a caller can receive. Names and numbers are stable: releases add codes but never renumber or redefine
 * one.
 */
public enum ErrorCode {
    // 1000: routing and availability. The same call may succeed in a moment, perhaps at another broker.
    NOT_LEADER(1000, Kind.RETRIABLE, "refresh the metadata and retry on the leader"),
    LEADER_NOT_AVAILABLE(1001, Kind.RETRIABLE, "a leader election is in progress; try again"),
    NO_QUORUM(1002, Kind.RETRIABLE, "restart or reconnect the missing replicas"),
    REPLICA_BEHIND(1003, Kind.RETRIABLE, "read from another replica, or wait for this one to catch up"),
    NOT_READY(1004, Kind.RETRIABLE, "the broker or replica is starting, or waits for another service; try again"),
    BROKER_UNAVAILABLE(1005, Kind.RETRIABLE, "check that the broker is running and the address is correct"),
    THROTTLED(1006, Kind.RETRIABLE, "back off for the time given in the response, then retry"),
    TIMEOUT(
            1007,
            Kind.UNKNOWN_OUTCOME,
            "the request may have taken effect; an idempotent producer can safely retry it"),
    OUTCOME_UNKNOWN(
            1008,
            Kind.UNKNOWN_OUTCOME,
            "the request may have taken effect; an idempotent producer can safely retry it"),
    SHUTTING_DOWN(1009, Kind.RETRIABLE, "the broker is shutting down; retry on another broker"),

    // 1100: names and places that do not exist.
    UNKNOWN_TOPIC(1100, Kind.NOT_FOUND, "see gq-admin list-topics"),
    UNKNOWN_TOPIC_ID(1101, Kind.NOT_FOUND, "the topic was deleted and recreated; refresh the metadata"),
    UNKNOWN_PARTITION(1102, Kind.NOT_FOUND, "see gq-admin describe-topic"),
    UNKNOWN_BROKER(1103, Kind.NOT_FOUND, "see gq-admin describe-cluster"),
    OFFSET_OUT_OF_RANGE(1104, Kind.FATAL, "seek to an offset within the range"),

    // 1200: bad input.
    INVALID_REQUEST(1200, Kind.FATAL, "correct the request"),
    INVALID_TOPIC(1201, Kind.FATAL, "choose another name"),
    TOPIC_EXISTS(1202, Kind.FATAL, "choose another name or use the existing topic"),
    INVALID_CONFIG(1203, Kind.FATAL, "correct the setting"),
    INVALID_PARTITIONS(1204, Kind.FATAL, "correct the number of partitions"),
    INVALID_REPLICAS(1205, Kind.FATAL, "start more brokers, or request fewer replicas for a new topic"),
    MESSAGE_TOO_LARGE(1206, Kind.FATAL, "send smaller records or raise max_message_size"),
    CORRUPT_BATCH(1207, Kind.FATAL, "the batch was corrupted in transit or encoded incorrectly; send it again"),
    UNSUPPORTED_COMPRESSION(1208, Kind.FATAL, "use none, gzip, snappy, lz4 or zstd"),
    UNSUPPORTED_VERSION(1209, Kind.FATAL, "use the newer version; for brokers see docs/operate/upgrade.md"),
    UPGRADE_UNFINISHED(1210, Kind.FATAL, "upgrade or start the listed brokers, then finalize again"),
    KEY_REQUIRED(1220, Kind.FATAL, "give every record for a compacted topic a key"),
    DRY_RUN_PASSED(1230, Kind.FATAL, "repeat the request without the dry run to make the change"),

    // 1300: idempotent producers.
    OUT_OF_ORDER_SEQUENCE(
            1300, Kind.FATAL, "an earlier batch from this producer is missing; resend the batches in order"),
    UNKNOWN_PRODUCER_ID(1301, Kind.FATAL, "the producer's state has expired or was evicted; request a new producer id"),
    PRODUCER_FENCED(1302, Kind.FATAL, "a newer producer with the same id has taken over; close this one"),

    // 1400: disks and replicas.
    DISK_FULL(1400, Kind.RETRIABLE, "free disk space or lower the retention; writes resume automatically"),
    STORAGE_ERROR(
            1401,
            Kind.RETRIABLE,
            "check the broker's disk and log, or the object store if the message names an object"),
    REPLICA_DAMAGED(1402, Kind.RETRIABLE, "the replica is being rebuilt from its peers; read from another replica"),
    DATA_DIR_IN_USE(1403, Kind.FATAL, "stop the other process or use another data_dir"),
    DATA_DIR_MISMATCH(1404, Kind.FATAL, "point the node at its own data directory"),
    CLUSTER_MISMATCH(1405, Kind.FATAL, "check that all configured addresses belong to the same cluster"),
    ADDRESS_IN_USE(1406, Kind.FATAL, "stop the process that uses the port, or choose another port"),
    NOTHING_TO_RECOVER(1407, Kind.FATAL, "see gq-admin why-no-leader"),
    VERIFICATION_FAILED(1408, Kind.FATAL, "see the findings, and run gq-admin verify for details"),

    // 1500: permission.
    UNAUTHENTICATED(1500, Kind.FATAL, "connect with valid credentials"),
    UNAUTHORIZED(1501, Kind.FATAL, "use an identity that is permitted to perform this operation"),
    LOGIN_EXPIRED(1502, Kind.RETRIABLE, "log in again with SCRAM or a new JWT; the SDK does this automatically"),
    UNKNOWN_USER(1503, Kind.NOT_FOUND, "see gq-admin list-users"),
    USER_EXISTS(1504, Kind.FATAL, "choose another name, or see gq-admin alter-user"),
    UNKNOWN_TOKEN(1505, Kind.NOT_FOUND, "see gq-admin list-tokens"),
    UNKNOWN_TENANT(1506, Kind.NOT_FOUND, "see gq-admin list-tenants"),
    SECURITY_CHANGE_REJECTED(1507, Kind.FATAL, "see docs/security/access.md"),
    TENANT_LIMIT_EXCEEDED(
            1508,
            Kind.FATAL,
            "delete topics, lower their retention or deduplication window, or see gq-admin set-tenant"),
    UNKNOWN_ISSUER(1509, Kind.NOT_FOUND, "see gq-admin list-issuers"),

    // 1600: consumer groups.
    UNKNOWN_GROUP(1600, Kind.NOT_FOUND, "see gq-admin list-groups"),
    UNKNOWN_MEMBER(1601, Kind.FATAL, "rejoin the group"),
    MEMBER_FENCED(1602, Kind.FATAL, "another consumer has taken over; stop processing and committing these partitions"),
    GROUP_NOT_EMPTY(1603, Kind.FATAL, "stop the group's consumers first"),
    PROTOCOL_MISMATCH(1604, Kind.FATAL, "use the protocol of the group's other consumers, or stop them first"),
    REBALANCE_IN_PROGRESS(1605, Kind.FATAL, "the group is rebalancing; rejoin it"),
    STALE_GENERATION(1606, Kind.FATAL, "the group has rebalanced without this consumer; rejoin it"),

    // 2020: Kafka consumer groups.
    INSTANCE_IN_USE(2020, Kind.FATAL, "stop the consumer that has this instance id, or wait for its session to expire"),
    UNKNOWN_ASSIGNOR(2021, Kind.FATAL, "use uniform, range or round_robin"),
    INVALID_PATTERN(2022, Kind.FATAL, "use a regular expression in RE2 syntax"),
    STALE_MEMBER_EPOCH(2023, Kind.FATAL, "retry with the member's current epoch, or rejoin the group"),

    // 2400: transactions.
    INVALID_TRANSACTION_STATE(2400, Kind.FATAL, "abort the transaction and start a new one"),
    TRANSACTION_COMPLETING(2401, Kind.RETRIABLE, "the previous transaction is still being completed; try again"),
    TRANSACTION_ABORTED(
            2402, Kind.FATAL, "abort the transaction and repeat it; if it timed out, raise the transaction timeout"),
    UNKNOWN_TRANSACTIONAL_ID(
            2403, Kind.NOT_FOUND, "the id is unknown or has expired; check it, or initialize its producer again"),
    INVALID_TRANSACTION_TIMEOUT(2404, Kind.FATAL, "use a transaction timeout of at most 24 hours"),
    UNSUPPORTED_IN_TRANSACTION(2405, Kind.FATAL, "write these records outside a transaction, or to another topic"),
    UNSTABLE_OFFSETS(2406, Kind.RETRIABLE, "an incomplete transaction has staged these offsets; try again"),

    // 1700: queues.
    UNKNOWN_QUEUE(1700, Kind.NOT_FOUND, "see gq-admin list-queues"),
    QUEUE_EXISTS(1701, Kind.FATAL, "choose another name or use the existing queue"),
    LEASE_LOST(
            1702,
            Kind.FATAL,
            "stop processing the record: it was already settled or" + " may have been redelivered to another worker"),
    STEP_LIMIT_EXCEEDED(
            1703, Kind.FATAL, "store large values elsewhere, and use a checkpoint or children for a long loop"),

    // 1800: delayed records.
    UNKNOWN_SCHEDULE(1800, Kind.NOT_FOUND, "the record was already delivered or cancelled; see gq schedule list"),

    // 2100: the REST API.
    HTTP_ACCESS_DENIED(2100, Kind.FATAL, "check http.api and http.allowed_hosts; see docs/develop/rest-api.md"),
    UNKNOWN_RESOURCE(2101, Kind.NOT_FOUND, "check the path and the id"),
    CONFLICT(2102, Kind.FATAL, "read the current state, then repeat the request if it still applies"),

    // 2120: broker settings.
    RESTART_REQUIRED(2120, Kind.FATAL, "change it in the configuration file and restart the broker"),
    // 2000: deleting records.
    RECORDS_IN_USE(
            2000,
            Kind.FATAL,
            "acknowledge or purge the queued records and cancel the delayed ones, or delete fewer records"),

    // 2220: adding and removing brokers.
    SCALING_REJECTED(2220, Kind.FATAL, "see gq-admin list-brokers"),
    BROKER_REMOVED(2221, Kind.FATAL, "to add this machine again, start it with join and an empty data_dir"),
    BROKER_DRAINING(2222, Kind.RETRIABLE, "retry; the replicas are then placed on other brokers"),

    // 2500: half messages.
    UNKNOWN_HALF_MESSAGE(2500, Kind.NOT_FOUND, "see gq-admin list-half-messages"),
    HALF_MESSAGE_DECIDED(2501, Kind.FATAL, "the first decision is final; prepare a new half message"),

    // 2600: restoring and importing topics.
    TOPIC_LOADING(2600, Kind.FATAL, "wait for the restore or import to finish, or run gq-admin promote for a mirror"),
    TOPIC_NOT_LOADING(2601, Kind.FATAL, "load into a new topic; an open topic is never overwritten"),
    LOAD_MISMATCH(2602, Kind.RETRIABLE, "request the partition's progress and continue from there"),
    SOURCE_UNAVAILABLE(
            2650,
            Kind.RETRIABLE,
            "check that the source is running, that --from names its Kafka listener, and that --source-config has its security.protocol"),
    SOURCE_REJECTED(
            2651,
            Kind.FATAL,
            "check the credentials and certificates in --source-config, and the permissions in the source"),
    SOURCE_INCOMPATIBLE(2652, Kind.FATAL, "see docs/migrate/from-kafka.md"),
    SOURCE_DIVERGED(
            2653,
            Kind.FATAL,
            "delete the copy to start it again, keep it with gq-admin promote --source-lost, or leave it out with --exclude"),
    SOURCE_ACTIVE(
            2654,
            Kind.FATAL,
            "stop the source's producers and consumers and run the command again, or use --allow-active"),

    // 2800: content routing.
    UNKNOWN_ROUTE(2800, Kind.NOT_FOUND, "see gq-admin list-routes"),
    ROUTE_EXISTS(2801, Kind.FATAL, "choose another name, or see gq-admin alter-route"),
    INVALID_ROUTE(2802, Kind.FATAL, "correct the route; see docs/develop/routing.md"),
    TOPIC_IN_USE(2803, Kind.FATAL, "alter or delete the route first; see gq-admin list-routes"),

    // 1900: defects of ours.
    INTERNAL(1900, Kind.UNKNOWN_OUTCOME, "check the broker's log and report the error as a bug");

    /** Whether a failed call took effect, and whether a retry can succeed. */
    public enum Kind {
        /** The call had no effect, and a retry may succeed. */
        RETRIABLE,
        /** The call had no effect because the named resource does not exist. */
        NOT_FOUND,
        /** The call had no effect, and a retry would be rejected too. */
        FATAL,
        /** The call may or may not have taken effect. */
        UNKNOWN_OUTCOME
    }

    private final int number;
    private final Kind kind;
    private final String hint;

    ErrorCode(int number, Kind kind, String hint) {
        this.number = number;
        this.kind = kind;
        this.hint = hint;
    }

    public int number() {
        return number;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns a human-readable suggestion for resolving the error. */
    public String hint() {
        return hint;
    }

    /** Returns true if the call had no effect and a retry may succeed. */
    public boolean retriable() {
        return kind == Kind.RETRIABLE;
    }

    /** Returns the code as it appears in messages, such as {@code GQ-1000}. */
    public String label() {
        return "GQ-" + number;
    }

    /** Returns the code with this name, or empty if this version does not define it. */
    public static Optional<ErrorCode> named(String name) {
        for (ErrorCode code : values()) {
            if (code.name().equals(name)) {
                return Optional.of(code);
            }
        }
        return Optional.empty();
    }
}
