package io.gq.partition.leader.append;

import java.util.List;

/**
 * A committed batch.
 *
 * @param duplicate the batch had been appended before; {@code baseOffset} is the original one
 * @param logAppendTimeMs -1 if the records keep their producer's time
 * @param known the indexes within the batch of the records whose key and id the partition already knew
 */
public record Appended(long baseOffset, long term, boolean duplicate, long logAppendTimeMs, List<Integer> known) {

    public static final long NO_TIME = -1;

    public Appended {
        known = List.copyOf(known);
    }

    public Appended(long baseOffset, long term, boolean duplicate, long logAppendTimeMs) {
        this(baseOffset, term, duplicate, logAppendTimeMs, List.of());
    }
}
