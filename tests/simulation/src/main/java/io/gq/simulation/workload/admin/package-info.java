/** What operators do while the clients work: changes of topics, users and placement. */
@NullMarked
package io.gq.simulation.workload.admin;

import org.jspecify.annotations.NullMarked;
