/** Who may use each API of a cluster in enforced mode. */
@NullMarked
package io.gq.it.access;

import org.jspecify.annotations.NullMarked;
