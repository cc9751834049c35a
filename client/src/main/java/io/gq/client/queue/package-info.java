/** Work queues: each record is leased to one worker at a time until it is acknowledged or dead-lettered. */
@NullMarked
package io.gq.client.queue;

import org.jspecify.annotations.NullMarked;
