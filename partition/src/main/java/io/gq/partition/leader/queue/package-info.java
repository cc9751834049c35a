/** The leader's side of a queue: turns requests and the passing of time into entries. Uses clocks, randomness and the log. */
@NullMarked
package io.gq.partition.leader.queue;

import org.jspecify.annotations.NullMarked;
