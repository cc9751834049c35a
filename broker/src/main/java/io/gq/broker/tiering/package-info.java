/** Tiered storage on a broker: its view of the object store, the leaders' duty, and the removal of deleted topics. */
@NullMarked
package io.gq.broker.tiering;

import org.jspecify.annotations.NullMarked;
