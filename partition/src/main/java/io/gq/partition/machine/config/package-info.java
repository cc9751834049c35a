/** The settings of a partition, which the broker derives from those of its topic. */
@NullMarked
package io.gq.partition.machine.config;

import org.jspecify.annotations.NullMarked;
