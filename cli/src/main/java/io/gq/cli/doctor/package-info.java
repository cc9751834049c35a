/** {@code gq-admin doctor}: collects a survey of the cluster, and evaluates it with checks that do no I/O. */
@NullMarked
package io.gq.cli.doctor;

import org.jspecify.annotations.NullMarked;
