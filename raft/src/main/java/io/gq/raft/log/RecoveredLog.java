package io.gq.raft.log;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.FileWrite;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.raft.disk.ConfigurationFile;
import io.gq.raft.disk.DurableLog;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.wal.LoggedGroup;
import io.gq.raft.wal.LoggedTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/** Collects what a {@link GroupLog} starts with while its files are checked, so that they are read only once. Not thread-safe. */
public final class RecoveredLog {
    private final StorageFiles files;
    private final Path directory;
    private final LogEntries entries;
    private final List<LogEntryProto> configurations = new ArrayList<>();
    private long commitIndex = RaftLog.INVALID_LOG_INDEX;
    private LogTail tail = LogTail.EMPTY;
    private RaftStorageMetadata vote = RaftStorageMetadata.getDefault();
    private @Nullable LoggedTail logged;

    /** Whether the directory was created a moment ago, so that there is nothing to repair. */
    private boolean created;

    private RecoveredLog(StorageFiles files, Path directory, int entryBytesMax) {
        this.files = files;
        this.directory = directory;
        this.entries = new LogEntries(files, directory, entryBytesMax);
    }

    /** The log of a group whose directory has just been created. */
    public static RecoveredLog created(
            StorageFiles files, Path directory, int entryBytesMax, RaftStorageMetadata vote) {
        RecoveredLog log = new RecoveredLog(files, directory, entryBytesMax);
        log.vote = vote;
        log.created = true;
        return log;
    }

    /** The log of a group that an earlier process has left without files. */
    public static RecoveredLog empty(StorageFiles files, Path directory, int entryBytesMax) {
        return new RecoveredLog(files, directory, entryBytesMax);
    }

    /** As {@link DurableLog#read}. */
    public static RecoveredLog read(
            Path directory,
            int entryBytesMax,
            long acknowledgedEnd,
            long durableEnd,
            boolean synced,
            StorageFiles files)
            throws IOException, DamagedReplicaException {
        RecoveredLog log = new RecoveredLog(files, directory, entryBytesMax);
        log.tail = DurableLog.read(directory, entryBytesMax, acknowledgedEnd, durableEnd, synced, files, log::add);
        log.vote = RaftLogFiles.readVote(files, directory);
        return log;
    }

    /**
     * Adds what the write-ahead log holds beyond the files.
     *
     * @param registration set if the group has no files
     * @throws DamagedReplicaException if it does not simply continue them. A replay may still complete them
     */
    public void resume(LoggedGroup source, @Nullable ByteBuffer registration)
            throws IOException, DamagedReplicaException {
        LogFile open = entries.openFile();
        long storedEndIndex = tail.endIndex();
        long startIndex = open == null ? storedEndIndex : open.startIndex();
        long position = open != null
                ? open.bytes()
                : registration != null ? RaftLogFiles.magic().remaining() : 0;
        ByteBuffer bytes = source.entriesAfter(startIndex, position);
        if (position == 0 && bytes.hasRemaining()) {
            throw new DamagedReplicaException("the logged entries start a file");
        }
        List<Entry> commands = new ArrayList<>(tail.commands());
        long endIndex = storedEndIndex;
        for (LogEntryProto entry : RaftLogFiles.decode(bytes)) {
            if (entry.getIndex() != endIndex++) {
                throw new DamagedReplicaException("the logged entries do not continue the Raft log's indexes");
            }
            add(entry, RaftLogFiles.storedBytes(entry));
            if (entry.hasStateMachineLogEntry()) {
                commands.add(RaftLogFiles.command(entry));
            }
        }
        tail = new LogTail(tail.startIndex(), endIndex, commands);
        RaftStorageMetadata stored = vote;
        vote = source.voteAfter(stored);
        logged = new LoggedTail(
                source, registration, !vote.equals(stored), startIndex, position, bytes, storedEndIndex, endIndex);
    }

    /** Returns what {@link #resume} has added, once. */
    public Optional<LoggedTail> takeLogged() {
        Optional<LoggedTail> taken = Optional.ofNullable(logged);
        logged = null;
        return taken;
    }

    /** The payloads that only the write-ahead log may hold. */
    public List<FileWrite> loggedPayloads() {
        return logged == null ? List.of() : logged.source().payloads();
    }

    /** The end of the entries in the group's own files. Valid like {@link #tail}. */
    public long storedEndIndex() {
        return logged == null ? tail.endIndex() : logged.storedEndIndex();
    }

    /** Valid until {@link #continueFrom}, which releases its memory. */
    public LogTail tail() {
        return tail;
    }

    public RaftStorageMetadata vote() {
        return vote;
    }

    private void add(RaftLogFiles.Segment segment, int position, int end, LogEntryProto entry) {
        add(entry, end - position);
        LogFile file = entries.openFile();
        if (file != null && entry.getIndex() == segment.endIndex()) {
            file.seal();
            file.markStored();
        }
    }

    private void add(LogEntryProto entry, int storedBytes) {
        entries.add(entry, storedBytes);
        if (entry.hasConfigurationEntry()) {
            configurations.add(entry);
        } else if (entry.hasMetadataEntry()) {
            commitIndex = entry.getMetadataEntry().getCommitIndex();
        }
    }

    /**
     * Makes the files fit the machine's checkpoint. It repairs the stored configuration, and deletes the files that the log cannot continue:
     * all of them unless it holds the checkpoint's entry or starts after it, and an open one without entries.
     *
     * @throws DamagedReplicaException also if the log continues after an entry that the checkpoint has replaced
     */
    public void continueFrom(LogPosition checkpoint) throws IOException, DamagedReplicaException {
        if (created && checkpoint.index() < 0) {
            return;
        }
        ConfigurationFile configuration = new ConfigurationFile(files, directory);
        configuration.mend(tail, checkpoint);
        configuration.checkIndex(configurations, checkpoint);
        tail = LogTail.EMPTY;
        TermIndex last = entries.last();
        if (last != null && last.getIndex() >= checkpoint.index() && !endsInReplacedEntry(last, checkpoint)) {
            RaftLogFiles.deleteFrom(files, directory, last.getIndex() + 1);
        } else if (last != null && logged != null) {
            throw new DamagedReplicaException("the checkpoint has replaced the logged entries");
        } else {
            entries.clear();
            configurations.clear();
            RaftLogFiles.deleteFrom(files, directory, 0);
        }
        configuration.restoreFromLog(configurations, checkpoint);
    }

    /** A snapshot was installed over a former leader's entries, and the replica was closed before it had purged them. */
    private boolean endsInReplacedEntry(TermIndex last, LogPosition checkpoint) throws DamagedReplicaException {
        LogFile file = entries.find(checkpoint.index());
        if (file == null || file.term(checkpoint.index()) == checkpoint.term()) {
            return false;
        }
        if (last.getIndex() > checkpoint.index()) {
            throw new DamagedReplicaException("the Raft log has an entry of term " + file.term(checkpoint.index())
                    + " in place of the checkpoint " + checkpoint);
        }
        return true;
    }

    LogEntries entries() {
        return entries;
    }

    List<LogEntryProto> configurations() {
        return configurations;
    }

    /** The last commit index that was written into the log, which only the controller does. */
    long commitIndex() {
        return commitIndex;
    }
}
