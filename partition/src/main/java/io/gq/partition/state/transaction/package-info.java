/** What a partition records of transactions, and how readers are kept from their uncommitted records. */
@NullMarked
package io.gq.partition.state.transaction;

import org.jspecify.annotations.NullMarked;
