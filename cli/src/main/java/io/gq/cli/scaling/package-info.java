/** The commands that drain, remove and rebalance brokers. */
@NullMarked
package io.gq.cli.scaling;

import org.jspecify.annotations.NullMarked;
