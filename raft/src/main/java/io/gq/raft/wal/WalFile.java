package io.gq.raft.wal;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of the write-ahead log, named {@code <sequence>-<salt>.wal}. It holds blocks, followed by {@link UnusedSpace}. Big-endian:
 *
 * <pre>
 *   int32  magic, "GQW1"
 *   int32  length of the body
 *   int32  CRC32C of the salt, the block's position, and the body
 *   bytes  body: {@link WalRecord}s
 * </pre>
 *
 * <p>A block is written only after the previous one is synced, so only the last one can be torn. The salt keeps a user's record that
 * imitates a block from being taken for one.
 *
 * <p>Not thread-safe.
 */
final class WalFile {
    /**
     * @param synced how many of the records lie within the recorded length. The others may be only in the page cache
     * @param damage present if a block that had been synced is invalid or missing
     */
    record Content(List<WalRecord> records, int synced, Optional<String> damage) {}

    private static final int MAGIC = 0x47515731;
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final int FILLER_PIECE_BYTES = 16 << 10;
    private static final Pattern NAME = Pattern.compile("([0-9]{18})-([0-9a-f]{16})\\.wal");

    private final StorageFiles files;
    private final Path directory;
    private final long sequence;
    private final long salt;
    private final boolean witnessed;
    private final UnusedSpace unused;

    private @Nullable StorageFile file;
    private volatile boolean hasBlocks;

    /** Everything before it has been synced. */
    private long endPosition;

    /** @param witnessed whether it has the format of feature level 5, and its length is recorded outside it */
    WalFile(StorageFiles files, Path directory, long sequence, long salt, boolean witnessed) {
        this.files = files;
        this.directory = directory;
        this.sequence = sequence;
        this.salt = salt;
        this.witnessed = witnessed;
        this.unused = new UnusedSpace(witnessed);
    }

    /**
     * Returns the files in the directory, oldest first.
     *
     * @param syncedLengths by {@link #id}, as far as they are recorded
     */
    static List<WalFile> list(StorageFiles files, Path directory, Map<UUID, Long> syncedLengths) throws IOException {
        List<WalFile> all = new ArrayList<>();
        for (Path path : files.list(directory)) {
            Matcher name = NAME.matcher(path.toString());
            if (name.matches()) {
                long sequence = Long.parseLong(name.group(1));
                long salt = Long.parseUnsignedLong(name.group(2), 16);
                long synced = syncedLengths.getOrDefault(new UUID(sequence, salt), 0L);
                WalFile file = new WalFile(files, directory, sequence, salt, synced > 0);
                file.endPosition = synced;
                all.add(file);
            }
        }
        return all;
    }

    UUID id() {
        return new UUID(sequence, salt);
    }

    boolean isWitnessed() {
        return witnessed;
    }

    long sequence() {
        return sequence;
    }

    long endPosition() {
        return endPosition;
    }

    /** Whether an earlier process has left a valid block in it, or this one has synced one. */
    boolean hasBlocks() {
        return hasBlocks;
    }

    Path path() {
        String digits = Long.toString(sequence);
        return directory.resolve("0".repeat(18 - digits.length()) + digits + "-%016x.wal".formatted(salt));
    }

    /**
     * Writes and syncs one block; the first call creates the file. After a failure it must not be called again.
     *
     * @param buffers returns a buffer with that many bytes remaining
     * @return whether the block lies within space that was durable before
     */
    boolean append(List<WalRecord> records, IntFunction<ByteBuffer> buffers) throws IOException {
        if (file == null) {
            file = files.open(path());
            files.syncDirectory(directory);
        }
        int length = 0;
        for (WalRecord record : records) {
            length += record.sizeBytes();
        }
        int size = HEADER_BYTES + length;
        boolean preallocated = endPosition + size <= unused.endPosition();
        ByteBuffer added = unused.allocateAfter(endPosition, size);
        ByteBuffer block = buffers.apply(size + added.remaining());
        block.position(HEADER_BYTES);
        records.forEach(record -> record.encode(block));
        block.put(added);
        int checksum = checksum(endPosition, block.slice(HEADER_BYTES, length));
        block.rewind().putInt(MAGIC).putInt(length).putInt(checksum).rewind();
        write(file, block, size);
        file.force();
        endPosition += size;
        hasBlocks = true;
        return preallocated;
    }

    /** Linux caches a large write in pages of up to that size, and charges a whole page to the process whenever a block changes part of it. */
    private void write(StorageFile open, ByteBuffer blockAndFiller, int blockBytes) throws IOException {
        int total = blockAndFiller.limit();
        for (int from = 0; from < total; ) {
            int to = Math.max(from, blockBytes);
            to = Math.min(total, to + FILLER_PIECE_BYTES - (int) ((endPosition + to) % FILLER_PIECE_BYTES));
            open.write(blockAndFiller.limit(to).position(from), endPosition + from);
            from = to;
        }
    }

    Content read() throws IOException {
        List<WalRecord> records = new ArrayList<>();
        ByteBuffer bytes = files.exists(path()) ? WholeFiles.read(files, path()) : ByteBuffer.allocate(0);
        UnusedSpace space = new UnusedSpace(witnessed);
        long filledBeforeLast = 0;
        int firstInvalid = -1;
        int synced = 0;
        int end = 0;
        int position = 0;
        while (position <= bytes.limit() - HEADER_BYTES) {
            ByteBuffer body = body(bytes, position);
            if (body == null) {
                position++;
                continue;
            }
            if (position != end && firstInvalid < 0) {
                firstInvalid = end;
            }
            filledBeforeLast = space.endPosition();
            space.allocateAfter(position, HEADER_BYTES + body.remaining());
            position += HEADER_BYTES + body.remaining();
            end = position;
            while (body.hasRemaining()) {
                records.add(WalRecord.decode(body));
            }
            synced = end <= endPosition ? records.size() : synced;
        }
        hasBlocks |= end > 0;
        // The filler that was written with the last block is durable only if that block was synced.
        boolean lastWasSynced = end <= endPosition || startsBlock(bytes, end);
        if (firstInvalid < 0
                && (end < endPosition
                        || (witnessed
                                && !endsIntact(bytes, end, lastWasSynced ? space.endPosition() : filledBeforeLast)))) {
            firstInvalid = end;
        }
        return new Content(
                records,
                synced,
                firstInvalid < 0
                        ? Optional.empty()
                        : Optional.of(path() + " is corrupt or has lost its end, at position " + firstInvalid));
    }

    /** Whether the last valid block is followed by unused space or by a torn write. */
    private boolean endsIntact(ByteBuffer bytes, int end, long filledEnd) {
        if (bytes.limit() < filledEnd) {
            return false;
        }
        IntPredicate lacksOnly = position -> isValidWithAnotherByte(bytes, end, position);
        if (UnusedSpace.isTorn(bytes, end, end + HEADER_BYTES, filledEnd, lacksOnly)) {
            return true;
        }
        if (!startsBlock(bytes, end)) {
            return false;
        }
        long blockEnd = (long) end + HEADER_BYTES + bytes.getInt(end + Integer.BYTES);
        return UnusedSpace.isTorn(bytes, end, blockEnd, filledEnd, lacksOnly)
                && UnusedSpace.isFilled(bytes, blockEnd, filledEnd);
    }

    private boolean isValidWithAnotherByte(ByteBuffer bytes, int block, int position) {
        byte stored = bytes.get(position);
        boolean valid = false;
        for (int value = 0; value < 256 && !valid && block <= bytes.limit() - HEADER_BYTES; value++) {
            valid = body(bytes.put(position, (byte) value), block) != null;
        }
        bytes.put(position, stored);
        return valid;
    }

    private static boolean startsBlock(ByteBuffer bytes, int position) {
        return position <= bytes.limit() - HEADER_BYTES && bytes.getInt(position) == MAGIC;
    }

    private @Nullable ByteBuffer body(ByteBuffer bytes, int position) {
        if (bytes.getInt(position) != MAGIC) {
            return null;
        }
        int length = bytes.getInt(position + Integer.BYTES);
        if (length < 0 || length > bytes.limit() - position - HEADER_BYTES) {
            return null;
        }
        ByteBuffer body = bytes.slice(position + HEADER_BYTES, length);
        return checksum(position, body) == bytes.getInt(position + 2 * Integer.BYTES) ? body : null;
    }

    private int checksum(long position, ByteBuffer body) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(salt)
                .putLong(position)
                .flip());
        crc.update(body.duplicate());
        return (int) crc.getValue();
    }

    /** Deletes the file durably. May be called again after a failure. */
    void delete() throws IOException {
        StorageFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
        files.delete(path());
        files.syncDirectory(directory);
    }

    void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
