/** What the handlers of all Kafka APIs share: the registry, the request context, error codes and topic lookup. */
@NullMarked
package io.gq.kafka.api;

import org.jspecify.annotations.NullMarked;
