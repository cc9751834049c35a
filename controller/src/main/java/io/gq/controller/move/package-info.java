/** Replica moves: their commands, and the order in which their steps run. */
@NullMarked
package io.gq.controller.move;

import org.jspecify.annotations.NullMarked;
