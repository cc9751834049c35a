/** The leader's maintenance of the table of ids. */
@NullMarked
package io.gq.partition.content.leader;

import org.jspecify.annotations.NullMarked;
