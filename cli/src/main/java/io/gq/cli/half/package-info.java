/** Commands for undecided half messages. */
@NullMarked
package io.gq.cli.half;

import org.jspecify.annotations.NullMarked;
