/** Checks of histories that only the fault suite records. They are pure functions, like those of {@code io.gq.testing.history}. */
@NullMarked
package io.gq.chaos.check;

import org.jspecify.annotations.NullMarked;
