/** Finds replicas that are corrupt or may have lost records, and has them rebuilt. */
@NullMarked
package io.gq.broker.repair;

import org.jspecify.annotations.NullMarked;
