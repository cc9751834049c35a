/** The frames, connections and channels of the protocol. */
@NullMarked
package io.gq.amqp.net;

import org.jspecify.annotations.NullMarked;
