package io.gq.cli.store.format;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * An immutable data object, as a manifest names it.
 *
 * @param crc32c the unsigned CRC32C of the whole object
 */
public record ObjectRef(String name, int bytes, long crc32c) {

    public static final int BYTES_MAX = 64_000_000;

    public ObjectRef {
        if (BackupLayout.sequenceOfData(name).isEmpty()) {
            throw new IllegalArgumentException("name: " + name + " (expected: a data object)");
        }
        if (bytes < 0 || bytes > BYTES_MAX) {
            throw new IllegalArgumentException("bytes: " + bytes + " (expected: 0 to " + BYTES_MAX + ")");
        }
    }

    public static ObjectRef of(String name, ByteBuffer content) {
        return new ObjectRef(name, content.remaining(), checksum(content));
    }

    /** Returns the content if it has this object's size and checksum. */
    public byte[] check(byte[] content) throws CorruptBackupException {
        if (content.length != bytes) {
            throw new CorruptBackupException(name, "has " + content.length + " bytes instead of " + bytes);
        }
        if (checksum(ByteBuffer.wrap(content)) != crc32c) {
            throw new CorruptBackupException(name, "does not match its checksum");
        }
        return content;
    }

    private static long checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return crc.getValue();
    }
}
