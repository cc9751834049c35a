/** Writes the Raft logs and votes of a server's groups, and the write-ahead log through which they share their syncs. */
@NullMarked
package io.gq.raft.wal;

import org.jspecify.annotations.NullMarked;
