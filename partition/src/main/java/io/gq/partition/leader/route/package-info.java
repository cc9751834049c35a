/** What the leaders of a route's source and target partitions do to copy each record exactly once. */
@NullMarked
package io.gq.partition.leader.route;

import org.jspecify.annotations.NullMarked;
