package io.gq.raft.log;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogTail;
import io.gq.raft.disk.DurableLog;
import io.gq.raft.disk.RaftLogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Collects what a {@link GroupLog} starts with while its files are checked, so that they are read only once. Not thread-safe. */
public final class RecoveredLog {
    private final Path directory;
    private final int entryBytesMax;
    private final LogEntries entries;
    private final List<LogEntryProto> configurations = new ArrayList<>();
    private long commitIndex = RaftLog.INVALID_LOG_INDEX;

    /** @param directory the group's {@code current} directory */
    public RecoveredLog(Path directory, int entryBytesMax) {
        this.directory = directory;
        this.entryBytesMax = entryBytesMax;
        this.entries = new LogEntries(directory, entryBytesMax);
    }

    /** As {@link DurableLog#read}. To be called once. */
    public LogTail read(boolean synced, StorageFiles files) throws IOException, DamagedReplicaException {
        return DurableLog.read(directory, entryBytesMax, synced, files, this::add);
    }

    private void add(RaftLogFiles.Segment segment, int position, int end, LogEntryProto entry) {
        entries.add(entry, end - position);
        LogFile file = entries.openFile();
        if (file != null && entry.getIndex() == segment.endIndex()) {
            file.seal();
            file.markStored();
        }
        if (entry.hasConfigurationEntry()) {
            configurations.add(entry);
        } else if (entry.hasMetadataEntry()) {
            commitIndex = entry.getMetadataEntry().getCommitIndex();
        }
    }

    /** Deletes the files that the log cannot continue: all of them if it ends before the checkpoint, and an open one without entries. */
    public void continueFrom(long checkpointIndex) throws IOException {
        TermIndex last = entries.last();
        if (last != null && last.getIndex() >= checkpointIndex) {
            RaftLogFiles.deleteFrom(directory, last.getIndex() + 1);
        } else {
            entries.clear();
            configurations.clear();
            RaftLogFiles.deleteFrom(directory, 0);
        }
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
