/** Enforces a queue's rate and concurrency limits across its partitions. */
@NullMarked
package io.gq.broker.limits;

import org.jspecify.annotations.NullMarked;
