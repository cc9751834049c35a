/** Clients of the services that only the Kafka listener uses. */
@NullMarked
package io.gq.simulation.workload.kafka;

import org.jspecify.annotations.NullMarked;
