package io.gq.partition.table;

/** A key and its value. Neither array may be modified. */
@SuppressWarnings("ArrayRecordComponent") // rows are passed on, never compared
public record Row(byte[] key, byte[] value) {}
