/** Routes AMQP's messages and applies the rules of its queues, on the connection's broker and on the broker that hosts a queue. */
@NullMarked
package io.gq.broker.amqp;

import org.jspecify.annotations.NullMarked;
