/** The log of one Raft group, as Ratis sees it. */
@NullMarked
package io.gq.raft.log;

import org.jspecify.annotations.NullMarked;
