/** The workloads that a run's options add to the standard ones. Each records a history and checks it at the end. */
@NullMarked
package io.gq.chaos.workload;

import org.jspecify.annotations.NullMarked;
