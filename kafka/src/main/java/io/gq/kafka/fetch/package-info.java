/** Fetch, ListOffsets and OffsetForLeaderEpoch. */
@NullMarked
package io.gq.kafka.fetch;

import org.jspecify.annotations.NullMarked;
