/** Runs calls on the brokers that hold the data, as the principal who made the request. */
@NullMarked
package io.gq.gateway.cluster;

import org.jspecify.annotations.NullMarked;
