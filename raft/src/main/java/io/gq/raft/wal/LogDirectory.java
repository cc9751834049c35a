package io.gq.raft.wal;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.RaftLogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the log segments of one group, in the format of Ratis. Every call may wait for the disk. Not thread-safe. */
public final class LogDirectory {

    private static final int PREALLOCATE_BYTES = 64 << 10;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocate(PREALLOCATE_BYTES).asReadOnlyBuffer();

    private final StorageFiles files;
    private final Path directory;

    private @Nullable StorageFile segment;
    private long startIndex;
    private long endPosition;
    private long allocatedBytes;
    private boolean unsynced;

    LogDirectory(StorageFiles files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    public static Path openSegment(Path directory, long startIndex) {
        return directory.resolve("log_inprogress_" + startIndex);
    }

    public static Path sealedSegment(Path directory, long startIndex, long lastIndex) {
        return directory.resolve("log_" + startIndex + "-" + lastIndex);
    }

    /** Continues a synced open segment, in which only zeros follow the position. */
    void resume(long firstIndex, long position) throws IOException {
        StorageFile file = files.open(openSegment(directory, firstIndex));
        segment = file;
        startIndex = firstIndex;
        endPosition = position;
        allocatedBytes = file.size();
    }

    /** Creates an empty open segment. */
    void start(long firstIndex) throws IOException {
        Path path = openSegment(directory, firstIndex);
        if (segment != null || files.exists(path)) {
            throw new IOException("cannot start " + path + " because an open segment exists");
        }
        segment = files.open(path);
        startIndex = firstIndex;
        endPosition = 0;
        allocatedBytes = 0;
    }

    /** Appends to the open segment with one write. */
    void write(List<ByteBuffer> parts) throws IOException {
        StorageFile file = Objects.requireNonNull(segment, "no open segment");
        ByteBuffer bytes = join(parts);
        long end = endPosition + bytes.remaining();
        unsynced = true;
        // Zeros first: a write that is torn must be followed by zeros, and one that finds the disk full must change
        // nothing.
        while (allocatedBytes < end) {
            int length = (int) (PREALLOCATE_BYTES - allocatedBytes % PREALLOCATE_BYTES);
            file.write(ZEROS.slice(0, length), allocatedBytes);
            allocatedBytes += length;
        }
        file.write(bytes, endPosition);
        endPosition = end;
    }

    private static ByteBuffer join(List<ByteBuffer> parts) {
        if (parts.size() == 1) {
            return parts.get(0).duplicate();
        }
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }

    void sync() throws IOException {
        if (segment != null && unsynced) {
            segment.force();
            unsynced = false;
        }
    }

    /** Makes the creation, renaming and deletion of segments durable. */
    void syncNames() throws IOException {
        files.syncDirectory(directory);
    }

    /** Syncs the open segment and gives it its final name. */
    void seal(long lastIndex) throws IOException {
        finish();
        Path path = openSegment(directory, startIndex);
        if (lastIndex < startIndex) {
            files.delete(path);
        } else {
            files.rename(path, sealedSegment(directory, startIndex, lastIndex));
        }
    }

    /** Syncs and closes the open segment, if there is one. */
    void finish() throws IOException {
        sync();
        try (StorageFile file = segment) {
            segment = null;
            if (file != null) {
                file.truncate(endPosition);
            }
        }
    }

    /** As {@link GroupLogFiles#truncate}, after {@link #finish}. */
    void truncate(List<Path> deleted, GroupLogFiles.@Nullable Remainder remainder) throws IOException {
        for (Path path : deleted) {
            files.delete(path);
        }
        if (remainder != null) {
            shorten(remainder);
        }
        files.syncDirectory(directory);
    }

    /** A sealed segment must end where its name says, so the file is an open one while a power failure could leave either length. */
    private void shorten(GroupLogFiles.Remainder remainder) throws IOException {
        Path open = openSegment(
                directory, RaftLogFiles.segment(remainder.file()).orElseThrow().startIndex());
        if (!open.equals(remainder.file())) {
            files.rename(remainder.file(), open);
        }
        files.syncDirectory(directory); // also the deletions, or they could leave a hole
        try (StorageFile file = files.open(open)) {
            file.truncate(remainder.bytes());
            file.force();
        }
        files.rename(open, remainder.renamed());
    }

    /** Closes the open segment as it is. */
    void close() throws IOException {
        try (StorageFile unused = segment) {
            segment = null;
        }
    }
}
