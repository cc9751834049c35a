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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the directory of a Raft server holds that does not run. Changes nothing. */
public final class StoredGroups {

    private final StorageFiles files;
    private final Path directory;
    private final int entryBytesMax;
    private final int storedLevel;
    private @Nullable SyncedEnds ends;

    /** The directory and its level are those of {@link RaftNode}. */
    public StoredGroups(StorageFiles files, Path directory, int storedLevel, RaftConfig config) {
        this.files = files;
        this.storedLevel = storedLevel;
        this.directory = directory;
        this.entryBytesMax = config.storedEntryBytesMax();
    }

    /** Every group the registry or the disk knows of, in the order of their ids' text. */
    public List<GroupId> all() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String place : List.of("registry", "groups")) {
            if (files.isDirectory(directory.resolve(place))) {
                for (Path file : Directories.list(files, directory.resolve(place))) {
                    String name = String.valueOf(file.getFileName());
                    // Without files, it is a new group that only the write-ahead log has stored.
                    if (!name.endsWith(".tmp") && Directories.holdsFiles(files, file)) {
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

    /** Counts the groups that {@link #unregistered} would return, without reading the write-ahead log. */
    public long unregisteredCount() {
        Path groups = directory.resolve("groups");
        Path registry = directory.resolve("registry");
        return files.isDirectory(groups)
                ? Directories.list(files, groups).stream()
                        .filter(group -> !files.exists(registry.resolve(String.valueOf(group.getFileName()))))
                        .count()
                : 0;
    }

    /** Returns the number of records in the write-ahead log. A clean stop with enough time leaves only those of empty replicas. */
    public int walRecords() throws IOException, DamagedReplicaException {
        return backlog().records();
    }

    /** Returns the groups whose files are incomplete until the write-ahead log is replayed, because they are new. */
    public Set<GroupId> unregistered() throws IOException, DamagedReplicaException {
        return backlog().created().stream()
                .filter(group -> !files.exists(directory.resolve("registry").resolve(group.toString())))
                .collect(Collectors.toSet());
    }

    private WriteAheadLog.Backlog backlog() throws IOException, DamagedReplicaException {
        return WriteAheadLog.verify(files, directory.resolve(RaftHost.WAL_DIRECTORY), ends());
    }

    /**
     * @param checkpoint of the group's machine
     * @throws DamagedReplicaException if the group had stored more entries than the log and the checkpoint hold
     */
    public void checkEnd(GroupId group, LogTail tail, LogPosition checkpoint)
            throws IOException, DamagedReplicaException {
        ends().checkLog(group, Math.max(tail.endIndex(), checkpoint.index() + 1));
    }

    private SyncedEnds ends() throws IOException {
        if (ends == null) {
            ends = SyncedEnds.read(files, directory, storedLevel, () -> storedLevel);
        }
        return ends;
    }

    /** How many damaged replicas were set aside here and still lie there. */
    public int setAside() {
        Path damaged = directory.resolve("damaged");
        return files.isDirectory(damaged) ? Directories.list(files, damaged).size() : 0;
    }

    /**
     * Where the group stands in its life: CREATED where it may have voted; else CREATING, DELETING or DISTRUSTED.
     *
     * @throws DamagedReplicaException where the registry's entry is missing or does not fit its checksum
     */
    public String state(GroupId group) throws IOException, DamagedReplicaException {
        Path file = directory.resolve("registry").resolve(group.toString());
        if (!files.exists(file)) {
            throw new DamagedReplicaException("the registry entry " + file + " is missing");
        }
        try {
            return GroupRegistry.decode(files, file).state().name();
        } catch (IOException | RuntimeException e) {
            throw new DamagedReplicaException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reads term, vote, configuration and log.
     *
     * @throws DamagedReplicaException where anything is missing or does not fit its checksum: what and where
     */
    public LogTail log(GroupId group) throws IOException, DamagedReplicaException {
        Path current = directory.resolve("groups").resolve(group.toString()).resolve("current");
        if (!files.isDirectory(current)) {
            throw new DamagedReplicaException("the Raft log " + current + " is missing");
        }
        return RaftLogFiles.verify(files, current, entryBytesMax, ends().acknowledgedEnd(group));
    }
}
