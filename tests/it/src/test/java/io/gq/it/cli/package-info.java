/** The guards and dry runs of the command-line tools, against a real broker. */
@NullMarked
package io.gq.it.cli;

import org.jspecify.annotations.NullMarked;
