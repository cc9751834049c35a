/** What released versions stored and printed, checked against this version. */
@NullMarked
package io.gq.it.released;

import org.jspecify.annotations.NullMarked;
