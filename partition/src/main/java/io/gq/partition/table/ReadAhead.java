package io.gq.partition.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Guesses from cache misses which keys will be read next. It affects speed only. Not thread-safe. */
final class ReadAhead {

    private static final int SLOTS = 64;

    /** Recent misses, by the hash of all but their last byte: keys that end in consecutive offsets share a slot. */
    private final byte[] @Nullable [] misses = new byte[SLOTS][];

    enum Access {
        RANDOM,
        REPEATED,
        ASCENDING
    }

    /** Records a point read that missed the cache. */
    Access missed(byte[] key) {
        int hash = 0;
        for (int i = 0; i < key.length - 1; i++) {
            hash = 31 * hash + key[i];
        }
        int slot = Math.floorMod(hash, SLOTS);
        byte[] previous = misses[slot];
        misses[slot] = key;
        if (previous == null) {
            return Access.RANDOM;
        }
        int mismatch = Arrays.mismatch(previous, key);
        if (mismatch < 0) {
            return Access.REPEATED;
        }
        return mismatch > 1 && mismatch == key.length - 1 && Keys.below(previous, key)
                ? Access.ASCENDING
                : Access.RANDOM;
    }

    /** Returns how far to read ahead of an {@link Access#ASCENDING} key. */
    static byte[] limit(byte[] key) {
        return Rows.after(Arrays.copyOf(key, key.length - 2));
    }

    /**
     * Returns how far to read for a scan. A bound inside a prefix, such as the current time, tends to move forward, so the read continues to
     * the end of the prefix. It stops there because the next prefix may start with many tombstones.
     */
    static byte[] limit(byte[] from, byte[] to) {
        int common = Arrays.mismatch(from, to);
        boolean endOfPrefix =
                common == to.length - 1 && common < from.length && (byte) (from[common] + 1) == to[common];
        return common == 0 || endOfPrefix ? to : Rows.after(Arrays.copyOf(from, common));
    }
}
