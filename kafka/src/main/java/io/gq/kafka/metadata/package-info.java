/** The APIs by which clients discover versions, brokers, topics and leaders. */
@NullMarked
package io.gq.kafka.metadata;

import org.jspecify.annotations.NullMarked;
