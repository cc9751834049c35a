/** What lets a protocol without redirects use the whole cluster from any broker. */
@NullMarked
package io.gq.gateway;

import org.jspecify.annotations.NullMarked;
