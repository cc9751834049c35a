/** The replicated state of delayed records and schedules. Deterministic: it changes only when entries are applied. */
@NullMarked
package io.gq.partition.state.delay;

import org.jspecify.annotations.NullMarked;
