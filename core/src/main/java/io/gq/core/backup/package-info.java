/** What a broker's components share to make a backup consistent. */
@NullMarked
package io.gq.core.backup;

import org.jspecify.annotations.NullMarked;
