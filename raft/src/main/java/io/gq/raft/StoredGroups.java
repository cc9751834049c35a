package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the directory of a Raft server holds that does not run. Changes nothing. */
public final class StoredGroups {

    private final Path directory;
    private final int entryBytesMax;
    private final int storedLevel;
    private @Nullable SyncedEnds ends;

    /** The directory and its level are those of {@link RaftNode}. */
    public StoredGroups(Path directory, int storedLevel, RaftConfig config) {
        this.storedLevel = storedLevel;
        this.directory = directory;
        this.entryBytesMax = config.storedEntryBytesMax();
    }

    /** Every group the registry or the disk knows of, in the order of their ids' text. */
    public List<GroupId> all() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String place : List.of("registry", "groups")) {
            if (Files.isDirectory(directory.resolve(place))) {
                for (Path file : Directories.list(directory.resolve(place))) {
                    String name = String.valueOf(file.getFileName());
                    // Without files, it is a new group that only the write-ahead log has stored.
                    if (!name.endsWith(".tmp") && Directories.holdsFiles(file)) {
                        names.add(name);
                    }
                }
            }
        }
        List<GroupId> all = new ArrayList<>();
        for (String name : names) {
            try {
                all.add(GroupId.parse(name));
            } catch (IllegalArgumentException e) {
                throw new IOException(directory + " contains " + name + ", which is not a Raft group", e);
            }
        }
        return all;
    }

    /** Returns the number of records in the write-ahead log. There are none after a clean stop. */
    public int walRecords(StorageFiles files) throws IOException, DamagedReplicaException {
        return backlog(files).records();
    }

    /** Returns the groups whose files are incomplete until the write-ahead log is replayed, because they are new. */
    public Set<GroupId> unregistered(StorageFiles files) throws IOException, DamagedReplicaException {
        return backlog(files).created().stream()
                .filter(group -> !Files.exists(directory.resolve("registry").resolve(group.toString())))
                .collect(Collectors.toSet());
    }

    private WriteAheadLog.Backlog backlog(StorageFiles files) throws IOException, DamagedReplicaException {
        return WriteAheadLog.verify(files, directory.resolve(RaftHost.WAL_DIRECTORY), ends(files));
    }

    /**
     * @param checkpoint of the group's machine
     * @throws DamagedReplicaException if the group had stored more entries than the log and the checkpoint hold
     */
    public void checkEnd(StorageFiles files, GroupId group, LogTail tail, LogPosition checkpoint)
            throws IOException, DamagedReplicaException {
        ends(files).checkLog(group, Math.max(tail.endIndex(), checkpoint.index() + 1));
    }

    private SyncedEnds ends(StorageFiles files) throws IOException {
        if (ends == null) {
            ends = SyncedEnds.read(files, directory, storedLevel, () -> storedLevel);
        }
        return ends;
    }

    /** How many damaged replicas were set aside here and still lie there. */
    public int setAside() {
        Path damaged = directory.resolve("damaged");
        return Files.isDirectory(damaged) ? Directories.list(damaged).size() : 0;
    }

    /**
     * Where the group stands in its life: CREATED where it may have voted; else CREATING, DELETING or DISTRUSTED.
     *
     * @throws DamagedReplicaException where the registry's entry is missing or does not fit its checksum
     */
    public String state(GroupId group) throws IOException, DamagedReplicaException {
        Path file = directory.resolve("registry").resolve(group.toString());
        if (!Files.exists(file)) {
            throw new DamagedReplicaException("the registry entry " + file + " is missing");
        }
        try {
            return GroupRegistry.decode(file).state().name();
        } catch (IOException | RuntimeException e) {
            throw new DamagedReplicaException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reads term, vote, configuration and log.
     *
     * @throws DamagedReplicaException where anything is missing or does not fit its checksum: what and where
     */
    public LogTail log(StorageFiles files, GroupId group) throws IOException, DamagedReplicaException {
        Path current = directory.resolve("groups").resolve(group.toString()).resolve("current");
        if (!Files.isDirectory(current)) {
            throw new DamagedReplicaException("the Raft log " + current + " is missing");
        }
        return RaftLogFiles.verify(current, entryBytesMax, ends(files).acknowledgedEnd(group));
    }
}
