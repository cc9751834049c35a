package io.gq.core.replication;

import java.nio.ByteBuffer;

/**
 * Bytes that belong at a position of a file, in the directory that holds a group's payloads. Repeating the write is harmless.
 *
 * @param file the file's name, without a directory
 * @param bytes never modified
 */
public record FileWrite(String file, long position, ByteBuffer bytes) {
    /** Whether repeating it creates a missing file, even one that the store has deleted since. Any other write skips such a file. */
    public boolean createsFile() {
        return position == 0;
    }
}
