package io.gq.broker.security;

/** What a caller wants to do, as far as permission is concerned. */
public enum Operation {
    /** Hello, health, reflection, the brokers' addresses: what a client needs before it can do anything. */
    CONNECT,
    /** See a topic, its settings and where its partitions are; of the cluster: how it stands. */
    DESCRIBE,
    PRODUCE,
    FETCH,
    CREATE_TOPIC,
    DELETE_TOPIC,
    /** Settings and number of partitions. */
    ALTER_TOPIC,
    DELETE_GROUP,
    /** Change a group's settings. */
    ALTER_GROUP,
    CREATE_QUEUE,
    DELETE_QUEUE,
    /** Change a queue's settings, pause it or resume it. */
    ALTER_QUEUE,
    /** Purge a queue or discard its dead letters. */
    PURGE_QUEUE,
    /** Move leaders and the like. */
    OPERATE,
    /** What only a broker of the cluster does. */
    PEER
}
