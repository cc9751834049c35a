/** The contract for reading another cluster, from which topics are imported or mirrored. */
@NullMarked
package io.gq.core.source;

import org.jspecify.annotations.NullMarked;
