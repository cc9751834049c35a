/** The {@code gq jobs} commands. */
@NullMarked
package io.gq.cli.jobs;

import org.jspecify.annotations.NullMarked;
