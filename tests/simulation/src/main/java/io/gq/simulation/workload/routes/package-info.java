/** Content routing. */
@NullMarked
package io.gq.simulation.workload.routes;

import org.jspecify.annotations.NullMarked;
