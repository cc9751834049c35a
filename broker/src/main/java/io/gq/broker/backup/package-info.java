/** A broker's part in capturing restore points and serving their content. */
@NullMarked
package io.gq.broker.backup;

import org.jspecify.annotations.NullMarked;
