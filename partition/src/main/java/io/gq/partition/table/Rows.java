package io.gq.partition.table;

import io.gq.core.BrokerException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sorted table of byte keys, compared unsigned. Arrays that are passed in or returned must not be modified afterwards. A read that the
 * disk cannot serve throws a {@link BrokerException}; it never reports a row as absent.
 */
public interface Rows {

    byte @Nullable [] get(byte[] key);

    /** Returns the first {@code max} rows from {@code from} (inclusive) to {@code to} (exclusive); fewer only if there are no more. */
    List<Row> scan(byte[] from, byte[] to, int max);

    void put(byte[] key, byte[] value);

    /** Like {@link #put}, for a key that has no row. If it is deleted again before the next checkpoint, it never reaches the disk. */
    void insert(byte[] key, byte[] value);

    void delete(byte[] key);

    /** Deletes the rows from {@code from} (inclusive) to {@code to} (exclusive), reading at most a few of those on disk. */
    void deleteRange(byte[] from, byte[] to);

    /** Returns the first {@code max} rows whose keys start with the prefix. */
    default List<Row> scan(byte[] prefix, int max) {
        return scan(prefix, after(prefix), max);
    }

    /** Returns the first row of the range, or null if it is empty. */
    default @Nullable Row first(byte[] from, byte[] to) {
        List<Row> found = scan(from, to, 1);
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the first row whose key starts with the prefix, or null if there is none. */
    default @Nullable Row first(byte[] prefix) {
        return first(prefix, after(prefix));
    }

    /** Returns the smallest key above all that start with the prefix, which must contain a byte other than 0xff. */
    static byte[] after(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == (byte) 0xff) {
            last--;
        }
        byte[] after = Arrays.copyOf(prefix, last + 1);
        after[last]++;
        return after;
    }
}
