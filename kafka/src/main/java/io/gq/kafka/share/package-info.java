/** Share groups (KIP-932), which consume gq's queues. */
@NullMarked
package io.gq.kafka.share;

import org.jspecify.annotations.NullMarked;
