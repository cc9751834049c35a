package io.gq.cli.jobs;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Finds a repeated job identity in bounded memory. A 128-bit hash of each identity is spooled to disk, and each pass over
 * that file checks one slice of the hash space.
 */
final class DuplicateFinder implements Closeable {

    private static final int HASH_BYTES = 16;

    private final int perPass;
    private final MessageDigest digest;
    private final Spool hashes;
    private long count;

    /** @param perPass the number of identities to check in one pass, at 32 bytes of memory each */
    DuplicateFinder(int perPass) throws IOException {
        this.perPass = perPass;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        this.hashes = new Spool();
    }

    void add(String key, String id) throws IOException {
        hashes.out()
                .write(digest.digest((id.length() + ":" + id + key).getBytes(StandardCharsets.UTF_8)), 0, HASH_BYTES);
        count++;
    }

    /** Returns the index of the first identity that repeats an earlier one. */
    OptionalLong firstRepeat() throws IOException {
        long passes = 1 + count / perPass;
        int slots = 2 * (int) Math.min(count, perPass) + 1_024;
        long[] table = new long[2 * slots];
        long first = count;
        for (long pass = 0; pass < passes; pass++) {
            Arrays.fill(table, 0);
            DataInputStream in = hashes.rewind();
            for (long index = 0; index < first; index++) {
                long high = in.readLong();
                long low = in.readLong();
                if (Math.floorMod(high, passes) == pass && !insert(table, high | 1, low)) {
                    first = index;
                }
            }
        }
        return first == count ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /** Uses linear probing, with zero for a free slot. Returns false if the hash is already present. */
    private static boolean insert(long[] table, long high, long low) {
        int at = 2 * Math.floorMod(low, table.length / 2);
        for (; table[at] != 0; at = (at + 2) % table.length) {
            if (table[at] == high && table[at + 1] == low) {
                return false;
            }
        }
        table[at] = high;
        table[at + 1] = low;
        return true;
    }

    @Override
    public void close() throws IOException {
        hashes.close();
    }
}
