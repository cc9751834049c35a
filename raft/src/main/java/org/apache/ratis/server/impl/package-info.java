/**
 * Groups without threads of their own. Ratis (3.3.0) gives each group four: one writes its log, one applies entries, one counts commits or waits
 * for the leader to fall silent, one answers appends. A broker with a thousand partitions would have thousands, and an election makes and
 * ends half a dozen. Here their work runs in one pool for all groups.
 *
 * <p>The replaced types are package-private, so these classes are in Ratis' own package. {@code PooledRole}, {@code ElectionTimer} and
 * {@code PooledUpdater} follow Ratis' methods closely, but the behaviour is not identical: commit events are filtered, a leader does not
 * yield to a peer with a higher priority, and the updater neither cleans up old snapshots nor polls every 100 ms. When upgrading Ratis,
 * compare each class with the one it replaces.
 */
@NullMarked
package org.apache.ratis.server.impl;

import org.jspecify.annotations.NullMarked;
