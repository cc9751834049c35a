/** The consumer API, for reading partitions directly or in a consumer group. */
@NullMarked
package io.gq.client.consumer;

import org.jspecify.annotations.NullMarked;
