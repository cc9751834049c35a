/** Tests job handlers, and the code that enqueues jobs, without a broker. */
@NullMarked
package io.gq.client.jobs.testing;

import org.jspecify.annotations.NullMarked;
