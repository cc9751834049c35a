/** The {@code gq schedule} commands. */
@NullMarked
package io.gq.cli.schedule;

import org.jspecify.annotations.NullMarked;
