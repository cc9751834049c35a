/** How the leader of a tiered partition uploads and evicts records, and deletes objects. */
@NullMarked
package io.gq.partition.leader.tier;

import org.jspecify.annotations.NullMarked;
