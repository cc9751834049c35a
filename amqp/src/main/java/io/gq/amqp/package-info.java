/** The listener for AMQP 0-9-1, which RabbitMQ's clients speak. */
@NullMarked
package io.gq.amqp;

import org.jspecify.annotations.NullMarked;
