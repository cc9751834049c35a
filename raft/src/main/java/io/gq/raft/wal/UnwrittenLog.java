package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.wal.GroupLogFiles.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The end of a group's log, and the changes that its files still lack. Not thread-safe: {@link GroupLogFiles} guards it with its monitor. */
final class UnwrittenLog {

    /** What brings the files up to {@code endIndex}. The purged segments can be deleted after the changes. */
    record Batch(List<Change> changes, List<Path> purged, long endIndex) {}

    /** A new group's log is copied from file to file of the write-ahead log only up to this size. */
    private static final int CARRIED_BYTES_MAX = 4 << 10;

    private final GroupId group;
    private final LogDirectory segments;
    private final List<WalRecord> unloggedRolls = new ArrayList<>();
    private long startIndex;
    private long endPosition;
    private long endIndex;
    private List<Change> changes = new ArrayList<>();
    private List<Path> unpurged = new ArrayList<>();
    private boolean hasRoll;

    /** The bytes for the open segment, which one of the changes writes. */
    private @Nullable List<ByteBuffer> parts;

    UnwrittenLog(GroupId group, LogDirectory segments) {
        this.group = group;
        this.segments = segments;
    }

    void add(Change change) {
        changes.add(change);
    }

    boolean hasSegment() {
        return endPosition > 0;
    }

    void continueAt(long firstIndex, long position) {
        startIndex = firstIndex;
        endPosition = position;
        unloggedRolls.clear();
    }

    void truncate(long index) {
        endIndex = index;
    }

    /** Returns the entries' record for the write-ahead log. */
    WalRecord append(ByteBuffer entries, long lastIndex) {
        endIndex = lastIndex + 1;
        return append(entries);
    }

    WalRecord appendMagic() {
        return append(RaftLogFiles.magic());
    }

    private WalRecord append(ByteBuffer bytes) {
        if (parts == null) {
            List<ByteBuffer> written = new ArrayList<>();
            changes.add(() -> segments.write(written));
            parts = written;
        }
        parts.add(bytes);
        WalRecord record = WalRecord.entries(group, startIndex, endPosition, bytes);
        endPosition += bytes.remaining();
        return record;
    }

    /** Ends the open segment after the index, and starts the next one. */
    void roll(long lastIndex) {
        parts = null;
        hasRoll = true;
        changes.add(() -> {
            segments.seal(lastIndex);
            segments.start(lastIndex + 1);
            segments.syncNames();
        });
        unloggedRolls.add(WalRecord.roll(group, startIndex, endPosition, lastIndex));
        startIndex = lastIndex + 1;
        endPosition = 0;
        unloggedRolls.add(appendMagic());
    }

    boolean hasRoll() {
        return hasRoll;
    }

    /** Moves the records of the rolls since the last call to the list. They must precede the next entries. */
    void drainRolls(List<WalRecord> records) {
        records.addAll(unloggedRolls);
        unloggedRolls.clear();
    }

    void purge(Path sealed) {
        unpurged.add(sealed);
    }

    List<Path> takePurged() {
        List<Path> taken = unpurged;
        unpurged = new ArrayList<>();
        return taken;
    }

    Batch take() {
        Batch batch = new Batch(changes, takePurged(), endIndex);
        changes = new ArrayList<>();
        parts = null;
        hasRoll = false;
        return batch;
    }

    /** The records of a log that is still in its first segment, and of which nothing is written. */
    List<WalRecord> firstSegment() {
        List<WalRecord> records = new ArrayList<>();
        long position = 0;
        for (ByteBuffer part : Objects.requireNonNull(parts)) {
            records.add(WalRecord.entries(group, 0, position, part));
            position += part.remaining();
        }
        return records;
    }

    /**
     * Whether a log of which nothing is written can do without files. If the write-ahead log is damaged, an operator can recover a group
     * only from files. Without commands, its other members suffice.
     */
    boolean holdsOnlyMembers() {
        if (hasRoll || endPosition > CARRIED_BYTES_MAX) {
            return false;
        }
        try {
            List<ByteBuffer> all = Objects.requireNonNull(parts);
            for (ByteBuffer entries : all.subList(1, all.size())) { // after the magic
                if (!RaftLogFiles.decode(entries).stream()
                        .allMatch(entry -> entry.getConfigurationEntry().getPeersCount() > 1)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
