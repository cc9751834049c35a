/** The commands that move replicas between brokers. */
@NullMarked
package io.gq.cli.move;

import org.jspecify.annotations.NullMarked;
