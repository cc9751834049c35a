/** Restore points. */
@NullMarked
package io.gq.simulation.workload.backups;

import org.jspecify.annotations.NullMarked;
