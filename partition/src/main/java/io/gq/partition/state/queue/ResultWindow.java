package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import java.util.List;

/** Bounds the ended records that a queue keeps at feature level 2. At level 3 they expire by age instead. */
public interface ResultWindow {

    void add(long offset, List<Attempt> history);

    /** Removes and returns the offsets that no longer fit, none of them at or above {@code next}, and all below {@code logStart}. */
    List<Long> evict(long logStart, long next);

    /** Whether records in the backlog can no longer be cancelled. */
    boolean isFull();

    /** The offset below which outcomes may have been evicted. */
    long forgottenTo();
}
