/** The queue and job types that the controller, partitions and listeners share. */
@NullMarked
package io.gq.core.queue;

import org.jspecify.annotations.NullMarked;
