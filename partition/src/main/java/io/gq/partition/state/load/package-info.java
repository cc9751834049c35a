/** The replicated state of a partition that is being restored or imported. */
@NullMarked
package io.gq.partition.state.load;

import org.jspecify.annotations.NullMarked;
