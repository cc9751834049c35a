/** Produce and InitProducerId. */
@NullMarked
package io.gq.kafka.produce;

import org.jspecify.annotations.NullMarked;
