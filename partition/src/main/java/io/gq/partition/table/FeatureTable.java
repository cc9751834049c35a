package io.gq.partition.table;

import java.util.OptionalLong;

/**
 * The replicated state of one feature. No method has a default, so that a new table must decide on each. The caller of a changing method
 * holds the monitor of the {@link Rows}.
 */
public interface FeatureTable {

    /** Rereads what is cached of the rows, after they were loaded or replaced. */
    void reload();

    /**
     * Drops what refers to records below the log start.
     *
     * @param entryMs the time of the entry that is being applied
     */
    void trimmed(long logStart, long entryMs);

    /** The first offset that retention and compaction must not pass; empty if the table needs no record. Any thread may call it. */
    OptionalLong firstHeldOffset();
}
