package io.gq.raft.disk;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.io.UnreadableFileException;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;

/**
 * A group's log as Ratis is to find it. Ratis takes every entry that it reads for synced, and so does who asks how far its log is flushed.
 * It need not be: a process that died left what it had not synced in the page cache, and after a sync that failed the page cache calls
 * clean what the disk does not have. So the open file is written anew, with the very bytes that are read, and synced, unless
 * {@link SyncedEnds} vouches for all of it. Those before it were synced before they got their names.
 */
public final class DurableLog {

    private DurableLog() {}

    /**
     * Reads a group's files, as {@link RaftLogFiles#read}, and makes them durable where this server's logs are.
     *
     * @param directory the group's {@code current} directory
     * @param durableEnd as {@link SyncedEnds#beginOpening}
     * @param synced whether entries are acknowledged only when they are synced
     * @return what the disk has as well
     */
    public static LogTail read(
            Path directory,
            int entryBytesMax,
            long acknowledgedEnd,
            long durableEnd,
            boolean synced,
            StorageFiles files,
            RaftLogFiles.Visitor visitor)
            throws IOException, DamagedReplicaException {
        LogTail tail = read(files, directory, entryBytesMax, acknowledgedEnd, visitor);
        if (synced) {
            List<RaftLogFiles.Segment> segments = RaftLogFiles.segments(files, directory);
            if (tail.endIndex() > durableEnd
                    && !segments.isEmpty()
                    && segments.get(segments.size() - 1).open()) {
                writeAnew(segments.get(segments.size() - 1).file(), files);
            }
            files.syncDirectory(directory);
        }
        return tail;
    }

    private static LogTail read(
            StorageFiles files, Path directory, int entryBytesMax, long acknowledgedEnd, RaftLogFiles.Visitor visitor)
            throws IOException, DamagedReplicaException {
        try {
            return RaftLogFiles.read(files, directory, entryBytesMax, acknowledgedEnd, visitor);
        } catch (FileSystemException e) {
            throw e; // of names, permissions and the like
        } catch (IOException e) {
            throw new UnreadableFileException(directory + ": " + e, e);
        }
    }

    private static void writeAnew(Path path, StorageFiles files) throws IOException {
        try (StorageFile file = files.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            file.write(bytes.flip(), 0);
            file.force();
        }
    }
}
