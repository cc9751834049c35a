/** Consumer groups: finding the coordinator, Kafka's classic and consumer protocols, offsets, and group administration. */
@NullMarked
package io.gq.kafka.group;

import org.jspecify.annotations.NullMarked;
