/** Kafka clients against real brokers. */
@NullMarked
package io.gq.it.kafka;

import org.jspecify.annotations.NullMarked;
