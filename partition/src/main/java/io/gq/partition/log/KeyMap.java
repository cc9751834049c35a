package io.gq.partition.log;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The latest offset of each key, in one array of fixed size. A key is represented by 128 bits of its SHA-256, because a collision would
 * delete another key's record. Not thread-safe.
 */
final class KeyMap {

    static final long ABSENT = -1;

    private static final int SLOT_LONGS = 3;
    private static final int SLOT_BYTES = SLOT_LONGS * Long.BYTES;
    private static final int SLOTS_MAX = (Integer.MAX_VALUE - 8) / SLOT_LONGS;
    private static final double LOAD_MAX = 0.8;

    /** For each slot: two halves of the hash, and the offset plus one, so that 0 marks a free slot. */
    private final long[] table;

    private final int slots;
    private final int keysMax;
    private final MessageDigest sha = sha256();
    private final ByteBuffer hash = ByteBuffer.allocate(32);
    private int keys;

    /** Takes no more memory than {@code expectedKeysMax} keys need. Always has capacity for one key. */
    KeyMap(long bytesMax, long expectedKeysMax) {
        long needed = (long) (expectedKeysMax / LOAD_MAX) + 2;
        slots = (int) Math.max(2, Math.min(needed, Math.min(bytesMax / SLOT_BYTES, SLOTS_MAX)));
        keysMax = (int) (slots * LOAD_MAX);
        table = new long[slots * SLOT_LONGS];
    }

    /** Returns false, and changes nothing, if the key is new and the map is full. */
    boolean put(ByteBuffer key, long offset) {
        int at = find(key);
        if (table[at + 2] == 0) {
            if (keys == keysMax) {
                return false;
            }
            keys++;
            table[at] = hash.getLong(0);
            table[at + 1] = hash.getLong(Long.BYTES);
        }
        table[at + 2] = offset + 1;
        return true;
    }

    /** Returns the key's latest offset, or {@link #ABSENT}. */
    long get(ByteBuffer key) {
        return keys == 0 ? ABSENT : table[find(key) + 2] - 1;
    }

    /** Returns the position of the key's slot, or of the free slot that it would take. */
    private int find(ByteBuffer key) {
        sha.update(key.duplicate());
        try {
            sha.digest(hash.array(), 0, hash.capacity());
        } catch (DigestException e) {
            throw new IllegalStateException(e);
        }
        long high = hash.getLong(0);
        long low = hash.getLong(Long.BYTES);
        for (int slot = Math.floorMod(high, slots); ; slot = slot + 1 == slots ? 0 : slot + 1) {
            int at = slot * SLOT_LONGS;
            if (table[at + 2] == 0 || (table[at] == high && table[at + 1] == low)) {
                return at;
            }
        }
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
