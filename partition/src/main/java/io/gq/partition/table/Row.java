package io.gq.partition.table;

import java.util.Arrays;

/** A key and its value. Neither array may be modified. */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record Row(byte[] key, byte[] value) {

    @Override
    public boolean equals(Object other) {
        return other instanceof Row row && Arrays.equals(key, row.key) && Arrays.equals(value, row.value);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
    }
}
