/** Batches whose records repeat those of another one: known by their content, where a topic asks for it. */
@NullMarked
package io.gq.partition.state.content;

import org.jspecify.annotations.NullMarked;
