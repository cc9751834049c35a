/** Commands for queues and their dead letters. */
@NullMarked
package io.gq.cli.queue;

import org.jspecify.annotations.NullMarked;
