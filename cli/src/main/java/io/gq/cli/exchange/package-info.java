/** The commands for AMQP's exchanges, bindings and temporary queues. */
@NullMarked
package io.gq.cli.exchange;

import org.jspecify.annotations.NullMarked;
