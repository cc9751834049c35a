/** What the workloads share in place of the SDK: routing, retries, producing and reading. */
@NullMarked
package io.gq.simulation.workload.client;

import org.jspecify.annotations.NullMarked;
