package io.gq.bench.compare;

import io.gq.bench.load.Driver;

/** Servers that offer topics. */
interface Cluster extends Servers {

    /** What acknowledges a record, for a person. */
    String durability();

    Driver connect();

    /** Connects with Kafka's client, if that is not the product's own. */
    default Driver connectKafka() {
        return connect();
    }
}
