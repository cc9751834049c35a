package io.gq.partition.table;

import java.util.List;

/** All rows from the key at which a read started up to {@code end} (exclusive), in order. There may be none. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Chunk(List<Row> rows, byte[] end) {}
