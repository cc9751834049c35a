/** Reads a cluster through Kafka's protocol, for gq-admin import-kafka. */
@NullMarked
package io.gq.kafka.source;

import org.jspecify.annotations.NullMarked;
