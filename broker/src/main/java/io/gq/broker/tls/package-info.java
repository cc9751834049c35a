/** Reloads the certificates of the broker's listeners. */
@NullMarked
package io.gq.broker.tls;

import org.jspecify.annotations.NullMarked;
