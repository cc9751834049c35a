package io.gq.partition.leader.queue;

import io.gq.core.queue.Attempt;
import java.util.List;

/** A dead record that has yet to be copied to the dead-letter topic. */
public record DeadLetter(long offset, int attempts, List<Attempt> history) {}
