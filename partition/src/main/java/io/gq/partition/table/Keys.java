package io.gq.partition.table;

import java.util.Arrays;
import java.util.Comparator;

/** The order of row keys. */
final class Keys {

    static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    /** The range of all valid keys. */
    static final byte[] START = {};

    static final byte[] END = {(byte) 0xff};

    private Keys() {}

    static boolean below(byte[] key, byte[] bound) {
        return Arrays.compareUnsigned(key, bound) < 0;
    }

    static byte[] min(byte[] a, byte[] b) {
        return below(a, b) ? a : b;
    }

    static byte[] max(byte[] a, byte[] b) {
        return below(a, b) ? b : a;
    }

    /** Returns the smallest key above the given one. */
    static byte[] next(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
