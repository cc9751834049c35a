package io.gq.raft.wal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The space that a {@link WalFile} has allocated beyond its last block. Syncing bytes that overwrite it needs no update of the file
 * system's metadata. For a large block, allocating would cost more than it saves.
 *
 * <p>From feature level 5 it holds a filler, and a small block always overwrites filler that is already durable. A torn write then leaves
 * filler in a sector that it did not complete, which distinguishes it from a block that was later zeroed, cut off or changed. The size of the
 * space follows from the blocks alone, so a reader can compute it.
 */
final class UnusedSpace {
    static final byte FILLER = (byte) 0xa5;

    private static final int STEP_BYTES = 256 << 10;
    private static final int LARGE_BLOCK_BYTES = STEP_BYTES / 4;
    private static final int SECTOR_BYTES = 512;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(STEP_BYTES).asReadOnlyBuffer();
    private static final ByteBuffer FILLERS = fillers();

    private final boolean filled;
    private long endPosition;

    /** @param filled false for the zeros of earlier feature levels */
    UnusedSpace(boolean filled) {
        this.filled = filled;
    }

    private static ByteBuffer fillers() {
        byte[] bytes = new byte[STEP_BYTES];
        Arrays.fill(bytes, FILLER);
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    long endPosition() {
        return endPosition;
    }

    /** Accounts for a block, and returns the bytes that must be written after it. */
    ByteBuffer allocateAfter(long position, int blockBytes) {
        long blockEnd = position + blockBytes;
        boolean large = blockBytes >= LARGE_BLOCK_BYTES;
        int reserve = !filled ? 0 : large ? SECTOR_BYTES : LARGE_BLOCK_BYTES;
        int added = blockEnd + reserve <= endPosition ? 0 : large ? reserve : STEP_BYTES;
        endPosition = Math.max(endPosition, blockEnd + added);
        return (filled ? FILLERS : ZEROS).slice(0, added);
    }

    /**
     * Whether an interrupted write of the range can have left it as it is, that is, whether the range ends with its earlier content in one
     * of its sectors.
     *
     * @param filledEnd the file had durable filler up to this position, and nothing beyond it
     * @param lacksOnly whether the block is valid with another byte at a position. One byte of data equals the filler too often to prove a tear
     */
    static boolean isTorn(ByteBuffer file, long from, long to, long filledEnd, IntPredicate lacksOnly) {
        for (long start = from; start < to; start = nextSector(start)) {
            long last = Math.min(to, nextSector(start)) - 1;
            byte value = last < file.limit() ? file.get((int) last) : 0;
            if ((value == 0 && last >= filledEnd)
                    || (value == FILLER
                            && (last == start || file.get((int) last - 1) == FILLER || lacksOnly.test((int) last)))) {
                return true;
            }
        }
        return false;
    }

    private static long nextSector(long position) {
        return (position / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    static boolean isFilled(ByteBuffer file, long from, long to) {
        for (long position = from; position < to; position++) {
            if (file.get((int) position) != FILLER) {
                return false;
            }
        }
        return true;
    }
}
