/** The replicated state of half messages. */
@NullMarked
package io.gq.partition.half;

import org.jspecify.annotations.NullMarked;
