package io.gq.raft.wal;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of the write-ahead log, named {@code <sequence>-<salt>.wal}. It holds blocks, followed by zeros. Big-endian:
 *
 * <pre>
 *   int32  magic, "GQW1"
 *   int32  length of the body
 *   int32  CRC32C of the salt, the block's position, and the body
 *   bytes  body: {@link WalRecord}s
 * </pre>
 *
 * <p>A block is written only after the previous one is synced. An invalid block is therefore a torn write if it is the last one, and
 * corruption if a valid block follows it. The salt keeps a user's record that imitates a block from being taken for one.
 *
 * <p>Not thread-safe.
 */
final class WalFile {
    /** @param corrupt whether a block that had been synced is invalid; its records are missing */
    record Content(List<WalRecord> records, boolean corrupt) {}

    private static final int MAGIC = 0x47515731;
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final Pattern NAME = Pattern.compile("([0-9]{18})-([0-9a-f]{16})\\.wal");

    /** Syncing bytes that overwrite zeros needs no update of the file system's metadata. For a large block, the zeros would cost more. */
    private static final int PREALLOCATE_BYTES = 256 << 10;

    private static final ByteBuffer ZEROS =
            ByteBuffer.allocate(PREALLOCATE_BYTES).asReadOnlyBuffer();

    private final StorageFiles files;
    private final Path directory;
    private final long sequence;
    private final long salt;

    private @Nullable StorageFile file;
    private long endPosition;
    private long allocatedBytes;

    WalFile(StorageFiles files, Path directory, long sequence, long salt) {
        this.files = files;
        this.directory = directory;
        this.sequence = sequence;
        this.salt = salt;
    }

    /** Returns the files in the directory, oldest first. */
    static List<WalFile> list(StorageFiles files, Path directory) throws IOException {
        return files.list(directory).stream()
                .map(name -> NAME.matcher(name.toString()))
                .filter(Matcher::matches)
                .map(name -> new WalFile(
                        files, directory, Long.parseLong(name.group(1)), Long.parseUnsignedLong(name.group(2), 16)))
                .toList();
    }

    long sequence() {
        return sequence;
    }

    long endPosition() {
        return endPosition;
    }

    Path path() {
        String digits = Long.toString(sequence);
        return directory.resolve("0".repeat(18 - digits.length()) + digits + "-%016x.wal".formatted(salt));
    }

    /**
     * Writes and syncs one block; the first call creates the file. After a failure it must not be called again.
     *
     * @param buffers returns a buffer with that many bytes remaining
     */
    void append(List<WalRecord> records, IntFunction<ByteBuffer> buffers) throws IOException {
        if (file == null) {
            file = files.open(path());
            files.syncDirectory(directory);
        }
        int length = 0;
        for (WalRecord record : records) {
            length += record.sizeBytes();
        }
        int size = HEADER_BYTES + length;
        boolean preallocates = endPosition + size > allocatedBytes && size < PREALLOCATE_BYTES / 4;
        ByteBuffer block = buffers.apply(size + (preallocates ? PREALLOCATE_BYTES : 0));
        block.position(HEADER_BYTES);
        records.forEach(record -> record.encode(block));
        block.put(ZEROS.slice(0, block.remaining()));
        int checksum = checksum(endPosition, block.slice(HEADER_BYTES, length));
        block.rewind().putInt(MAGIC).putInt(length).putInt(checksum).rewind();
        file.write(block, endPosition);
        file.force();
        allocatedBytes = Math.max(allocatedBytes, endPosition + block.limit());
        endPosition += size;
    }

    Content read() throws IOException {
        List<WalRecord> records = new ArrayList<>();
        ByteBuffer bytes = files.exists(path()) ? WholeFiles.read(files, path()) : ByteBuffer.allocate(0);
        boolean corrupt = false;
        int expected = 0;
        int position = 0;
        while (position <= bytes.limit() - HEADER_BYTES) {
            ByteBuffer body = body(bytes, position);
            if (body == null) {
                position++;
                continue;
            }
            corrupt |= position != expected;
            position += HEADER_BYTES + body.remaining();
            expected = position;
            while (body.hasRemaining()) {
                records.add(WalRecord.decode(body));
            }
        }
        return new Content(records, corrupt);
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
