/** The Kafka listener. It translates Kafka's wire protocol to {@link io.gq.core.service} and stores nothing itself. */
@NullMarked
package io.gq.kafka;

import org.jspecify.annotations.NullMarked;
