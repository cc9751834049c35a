/** Half messages: records that stay invisible until their producer commits them. */
@NullMarked
package io.gq.broker.half;

import org.jspecify.annotations.NullMarked;
