/** The leader's decisions to trim and compact the log. */
@NullMarked
package io.gq.partition.log.leader;

import org.jspecify.annotations.NullMarked;
