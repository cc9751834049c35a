/** Runs content routes on the partitions that this broker leads, and serves their administration. */
@NullMarked
package io.gq.broker.routes;

import org.jspecify.annotations.NullMarked;
