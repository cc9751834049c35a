/** Creates queues, and leases and settles their records on any leader. */
@NullMarked
package io.gq.gateway.queues;

import org.jspecify.annotations.NullMarked;
