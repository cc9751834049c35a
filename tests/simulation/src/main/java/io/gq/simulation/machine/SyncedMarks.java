package io.gq.simulation.machine;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Which marked commands a machine has ever synced, in whichever file. It finds the marks in the bytes that are written, so it trusts neither
 * the format of a log nor what the log reports.
 */
public final class SyncedMarks {

    public static final int MARK_BYTES = 2 * Long.BYTES;

    private static final long MAGIC = 0x9E_6C_65_64_67_65_72_E9L;

    private final Set<Long> synced = new HashSet<>();
    private boolean searching;

    /** Starts a command with a mark. */
    public static ByteBuffer put(ByteBuffer command, long id) {
        return command.putLong(MAGIC).putLong(id);
    }

    public static OptionalLong idAt(ByteBuffer bytes, int position) {
        return bytes.limit() - position >= MARK_BYTES && bytes.getLong(position) == MAGIC
                ? OptionalLong.of(bytes.getLong(position + Long.BYTES))
                : OptionalLong.empty();
    }

    /** Searching costs time, so a run without marks does not ask for it. */
    public void search() {
        searching = true;
    }

    void find(ByteBuffer written, List<Long> found) {
        int position = written.position();
        while (searching && position <= written.limit() - MARK_BYTES) {
            long word = written.getLong(position);
            if (word == MAGIC) {
                found.add(written.getLong(position + Long.BYTES));
            }
            boolean padding = word == Long.rotateLeft(word, Byte.SIZE) && word >>> 56 != MAGIC >>> 56;
            position += padding ? Long.BYTES : 1;
        }
    }

    void synced(List<Long> ids) {
        synced.addAll(ids);
    }

    boolean isSynced(long id) {
        return synced.contains(id);
    }
}
