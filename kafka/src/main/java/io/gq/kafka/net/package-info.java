/** Connections: TLS, framing, decoding, request order and backpressure. */
@NullMarked
package io.gq.kafka.net;

import org.jspecify.annotations.NullMarked;
