/** The part of gq that must be in this package of Ratis, because the log worker that it replaces is package-private. */
@NullMarked
package org.apache.ratis.server.raftlog.segmented;

import org.jspecify.annotations.NullMarked;
