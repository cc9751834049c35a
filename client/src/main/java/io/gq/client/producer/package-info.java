/** The producer API, for writing records to topics. */
@NullMarked
package io.gq.client.producer;

import org.jspecify.annotations.NullMarked;
