/** The commands that list and abort transactions. */
@NullMarked
package io.gq.cli.transaction;

import org.jspecify.annotations.NullMarked;
