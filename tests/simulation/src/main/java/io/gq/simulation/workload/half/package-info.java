/** Half messages. */
@NullMarked
package io.gq.simulation.workload.half;

import org.jspecify.annotations.NullMarked;
