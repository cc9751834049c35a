/** The leader's decisions to trim and compact the log. */
@NullMarked
package io.gq.partition.leader.log;

import org.jspecify.annotations.NullMarked;
