/** The replicated state of a partition that is being restored or imported. */
@NullMarked
package io.gq.partition.load;

import org.jspecify.annotations.NullMarked;
