/** Captures consistent restore points of a cluster and reads their content, as {@code gq-admin backup} does. */
@NullMarked
package io.gq.client.backup;

import org.jspecify.annotations.NullMarked;
