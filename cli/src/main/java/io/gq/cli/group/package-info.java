/** Commands for consumer groups. */
@NullMarked
package io.gq.cli.group;

import org.jspecify.annotations.NullMarked;
