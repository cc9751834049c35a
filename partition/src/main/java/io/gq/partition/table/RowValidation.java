package io.gq.partition.table;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one pass over rows that came from outside the cluster. Without a table, each row is checked only by itself. A violated rule
 * causes an {@link IllegalArgumentException}. Not thread-safe.
 */
public final class RowValidation {

    private final @Nullable Rows table;
    private final long endOffset;
    private final Map<String, Long> balances = new TreeMap<>();

    /**
     * @param table all rows, which the pass visits in order
     * @param endOffset the end of the log that they describe
     */
    public RowValidation(@Nullable Rows table, long endOffset) {
        this.table = table;
        this.endOffset = endOffset;
    }

    /** @param rule what should have been true */
    public void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException("expected: " + rule);
        }
    }

    public void requireSizes(Row row, int keyBytes, int valueBytes) {
        if (row.key().length != keyBytes || row.value().length != valueBytes) {
            require(false, "a key of " + keyBytes + " bytes and a value of " + valueBytes);
        }
    }

    /** Requires a half-open range of offsets that ends within the log. */
    public void requireOffsets(long from, long to) {
        if (from < 0 || to < from || to > endOffset) {
            require(false, "offsets from 0 to " + endOffset + ", not " + from + " to " + to);
        }
    }

    /** Requires something of other rows. */
    public void requireOfTable(Predicate<Rows> holds, String rule) {
        require(table == null || holds.test(table), rule);
    }

    public void requireRow(Supplier<Encoder> key, byte[] value, String rule) {
        requireOfTable(rows -> Arrays.equals(rows.get(key.get().toArray()), value), rule);
    }

    /** Adds to a sum that must be zero in the end: a stored counter is added, and the rows that it counts are subtracted. */
    public void balance(String counter, long change) {
        balances.merge(counter, change, Long::sum);
    }

    /** Follows the last row of the table. */
    public void finish() {
        balances.forEach((counter, sum) -> require(sum == 0, "the count of " + counter + " matches the rows"));
    }
}
