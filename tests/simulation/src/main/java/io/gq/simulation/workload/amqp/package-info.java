/** AMQP's clients. */
@NullMarked
package io.gq.simulation.workload.amqp;

import org.jspecify.annotations.NullMarked;
