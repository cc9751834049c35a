/** Plans the replica moves of drains and rebalances. */
@NullMarked
package io.gq.controller.balance;

import org.jspecify.annotations.NullMarked;
