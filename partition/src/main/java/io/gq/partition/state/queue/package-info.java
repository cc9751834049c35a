/** The replicated state of a partition's queues. Deterministic: no clock, no randomness, and no reads of the log. */
@NullMarked
package io.gq.partition.state.queue;

import org.jspecify.annotations.NullMarked;
