/** Loading topics with their offsets and state, for restore and import. */
@NullMarked
package io.gq.broker.loads;

import org.jspecify.annotations.NullMarked;
