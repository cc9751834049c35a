/** The options that select the store of a backup. */
@NullMarked
package io.gq.cli.store;

import org.jspecify.annotations.NullMarked;
