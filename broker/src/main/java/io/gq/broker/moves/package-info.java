/** Moves of replicas between brokers. */
@NullMarked
package io.gq.broker.moves;

import org.jspecify.annotations.NullMarked;
