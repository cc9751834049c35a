/** Certificates and keys that can be replaced while they are in use. */
@NullMarked
package io.gq.core.tls;

import org.jspecify.annotations.NullMarked;
