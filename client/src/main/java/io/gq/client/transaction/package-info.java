/** Exactly-once processing, and the administration of transactions. */
@NullMarked
package io.gq.client.transaction;

import org.jspecify.annotations.NullMarked;
