package io.gq.partition.table;

/** Rows that are read in chunks of bounded size. */
interface RowSource {

    /** Reads about {@code max} rows from the start of a non-empty range. The chunk ends after {@code from}, and at {@code to} at the latest. */
    Chunk read(byte[] from, byte[] to, int max);
}
