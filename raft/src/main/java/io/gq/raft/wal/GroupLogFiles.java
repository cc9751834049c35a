package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log segments and the vote file of one open group, in the format of Ratis. Appends and votes become durable through the {@link
 * WriteAheadLog}; every other change is synced in the group's own files. After the first failure, every call fails. Thread-safe.
 */
public final class GroupLogFiles implements RaftStorageMetadataFile {
    private interface Change {
        void run() throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(GroupLogFiles.class);
    private static final CompletableFuture<Boolean> NOT_LOGGED = CompletableFuture.completedFuture(false);

    /** Larger writes gain nothing from sharing a sync, and would delay the other groups. */
    private static final int LOGGED_BYTES_MAX = 32 << 10;

    private static final int PREALLOCATE_BYTES = 64 << 10;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocate(PREALLOCATE_BYTES).asReadOnlyBuffer();

    private final GroupId group;
    private final StorageFiles files;
    private final Path directory;
    private final WriteAheadLog wal;
    private final Consumer<IOException> onFailure;
    private final WriteAheadLog.Member member = this::syncAll;

    private volatile RaftStorageMetadata vote;
    private boolean voteUnsynced;

    private @Nullable StorageFile segment;
    private long startIndex;
    private long endPosition;
    private long allocatedBytes;
    private boolean segmentUnsynced;

    /** A segment's first sync makes its name durable; until then, logged records would have no file to be replayed into. */
    private boolean segmentIsNew;

    private @Nullable IOException failure;
    private boolean closed;

    /**
     * @param vote what the vote file holds
     * @param onFailure notified of the first failure before any caller sees it; must not block
     */
    public GroupLogFiles(
            GroupId group,
            StorageFiles files,
            Path directory,
            WriteAheadLog wal,
            RaftStorageMetadata vote,
            Consumer<IOException> onFailure) {
        this.group = group;
        this.files = files;
        this.directory = directory;
        this.wal = wal;
        this.vote = vote;
        this.onFailure = onFailure;
    }

    static Path openSegment(Path directory, long startIndex) {
        return directory.resolve("log_inprogress_" + startIndex);
    }

    /** Continues a synced open segment that ends with its last entry. */
    public void resumeSegment(long firstIndex) throws IOException {
        change(() -> {
            StorageFile file = files.open(openSegment(directory, firstIndex));
            segment = file;
            startIndex = firstIndex;
            endPosition = file.size();
            allocatedBytes = endPosition;
        });
    }

    public void startSegment(long firstIndex) throws IOException {
        change(() -> {
            Path path = openSegment(directory, firstIndex);
            if (segment != null || files.exists(path)) {
                throw new IOException("cannot start " + path + " because an open segment exists");
            }
            segment = files.open(path);
            startIndex = firstIndex;
            endPosition = 0;
            allocatedBytes = 0;
            segmentIsNew = true;
            writeSegment(RaftLogFiles.magic());
        });
    }

    /** Appends encoded entries to the open segment without making them durable. */
    public void write(ByteBuffer entries) throws IOException {
        change(() -> writeSegment(entries));
    }

    /**
     * Appends encoded entries to the open segment. The buffer must not be modified afterwards.
     *
     * @return completes with true once they are durable, or with false if that takes a call of {@link #syncSegment}
     */
    public synchronized CompletableFuture<Boolean> append(ByteBuffer entries) throws IOException {
        long position = endPosition;
        write(entries);
        return segmentIsNew || entries.remaining() > LOGGED_BYTES_MAX || !wal.isEnabled()
                ? NOT_LOGGED
                : wal.append(WalRecord.entries(group, startIndex, position, entries), member);
    }

    private void writeSegment(ByteBuffer bytes) throws IOException {
        StorageFile file = Objects.requireNonNull(segment, "no open segment");
        long end = endPosition + bytes.remaining();
        segmentUnsynced = true;
        // Zeros first: a write that is torn must be followed by zeros, and one that finds the disk full must change
        // nothing.
        while (allocatedBytes < end) {
            int length = (int) (PREALLOCATE_BYTES - allocatedBytes % PREALLOCATE_BYTES);
            file.write(ZEROS.slice(0, length), allocatedBytes);
            allocatedBytes += length;
        }
        file.write(bytes.duplicate(), endPosition);
        endPosition = end;
    }

    public void syncSegment() throws IOException {
        change(this::forceSegment);
    }

    private void forceSegment() throws IOException {
        if (segment != null && segmentUnsynced) {
            segment.force();
            segmentUnsynced = false;
            segmentIsNew = false;
        }
    }

    /** Syncs the open segment and gives it its final name. */
    public void sealSegment(long lastIndex) throws IOException {
        change(() -> {
            closeSegment();
            Path path = openSegment(directory, startIndex);
            if (lastIndex < startIndex) {
                files.delete(path);
            } else {
                files.rename(path, directory.resolve("log_" + startIndex + "-" + lastIndex));
            }
        });
    }

    private void closeSegment() throws IOException {
        forceSegment();
        try (StorageFile file = segment) {
            segment = null;
            if (file != null) {
                file.truncate(endPosition);
            }
        }
    }

    /** A segment of which a truncation keeps the first {@code bytes}, under a new name. */
    public record Remainder(Path file, long bytes, Path renamed) {}

    /**
     * Removes the end of the log durably, leaving no open segment.
     *
     * @param deleted entire segments, newest first, so that a crash leaves no hole
     */
    public void truncate(List<Path> deleted, @Nullable Remainder remainder) throws IOException {
        change(() -> {
            closeSegment();
            writeVote();
            wal.release(group);
            for (Path path : deleted) {
                files.delete(path);
            }
            if (remainder != null) {
                try (StorageFile file = files.open(remainder.file())) {
                    file.truncate(remainder.bytes());
                    files.rename(remainder.file(), remainder.renamed());
                    file.force();
                }
            }
            files.syncDirectory(directory);
        });
    }

    /** Deletes a sealed segment at the start of the log. Durable once the directory is synced. */
    public void purge(Path sealed) throws IOException {
        change(() -> files.delete(sealed));
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return vote;
    }

    /** The term and vote are durable when it returns. */
    @Override
    public void persist(RaftStorageMetadata wanted) throws IOException {
        if (wanted.equals(vote)) {
            return;
        }
        change(() -> {
            ByteBuffer content = VoteFile.encode(wanted);
            boolean logged = wal.isEnabled() && wal.appendNow(WalRecord.vote(group, content), member);
            if (!logged) {
                WholeFiles.replace(files, directory.resolve(VoteFile.NAME), content);
            }
            voteUnsynced = logged;
            vote = wanted;
        });
    }

    private void writeVote() throws IOException {
        if (voteUnsynced) {
            WholeFiles.replace(files, directory.resolve(VoteFile.NAME), VoteFile.encode(vote));
            voteUnsynced = false;
        }
    }

    private synchronized void syncAll() throws IOException {
        if (!closed || failure != null) {
            syncSegment();
            writeVote(); // if this fails, the old file is intact and the group can continue
        }
    }

    private synchronized void change(Change change) throws IOException {
        if (failure != null) {
            throw new IOException("an earlier write to " + directory + " failed", failure);
        }
        if (closed) {
            throw new IOException("the log in " + directory + " is closed");
        }
        try {
            change.run();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            IOException cause = e instanceof IOException io ? io : new IOException(e);
            failure = cause;
            onFailure.accept(cause);
            throw cause;
        }
    }

    /** Syncs and closes the files. If that fails, the write-ahead log keeps the group's records until the group is reopened. */
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (StorageFile unused = segment) {
            if (failure == null) {
                closeSegment();
                writeVote();
            }
        } catch (IOException e) {
            LOG.warn("cannot sync the Raft log while closing it group={} cause={}", group, e.toString());
            failure = e;
        }
        if (failure != null) {
            wal.abandon(group);
            return;
        }
        try {
            wal.release(group);
        } catch (IOException e) {
            LOG.debug("the records are released when the group is reopened group={}", group, e);
        }
    }
}
