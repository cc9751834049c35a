/** The replicated state of half messages. */
@NullMarked
package io.gq.partition.state.half;

import org.jspecify.annotations.NullMarked;
