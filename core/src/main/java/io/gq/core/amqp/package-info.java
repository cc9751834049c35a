/** AMQP's exchanges, bindings and queue arguments, as the broker and its tools share them. */
@NullMarked
package io.gq.core.amqp;

import org.jspecify.annotations.NullMarked;
