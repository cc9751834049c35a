package io.gq.it.kafka;

import io.gq.it.cluster.RawKafkaClient;

/** Sends a request of one API at a given version, and checks the response. */
@FunctionalInterface
interface ApiSample {
    void run(RawKafkaClient client, int version) throws Exception;
}
