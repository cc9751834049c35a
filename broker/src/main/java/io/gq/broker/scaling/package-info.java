/** Drains, removals, rebalancing and the membership of the controller group. */
@NullMarked
package io.gq.broker.scaling;

import org.jspecify.annotations.NullMarked;
