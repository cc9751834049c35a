/** What a partition's leader does with delayed records and schedules: index, deliver, cancel and relocate them. */
@NullMarked
package io.gq.partition.leader.delay;

import org.jspecify.annotations.NullMarked;
