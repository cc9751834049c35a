/** Fills new topics with records at their original offsets, as restore and import do. */
@NullMarked
package io.gq.client.load;

import org.jspecify.annotations.NullMarked;
