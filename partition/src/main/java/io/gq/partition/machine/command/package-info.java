/** The commands in a partition's Raft log, and their encoding. */
@NullMarked
package io.gq.partition.machine.command;

import org.jspecify.annotations.NullMarked;
