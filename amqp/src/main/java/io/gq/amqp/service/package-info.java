/** What the listener needs from its broker, which routes messages and applies the rules of queues. */
@NullMarked
package io.gq.amqp.service;

import org.jspecify.annotations.NullMarked;
