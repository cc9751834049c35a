package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.FileWrite;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/** Collects one group's records in a write-ahead log, in order, and writes them to its files. Replaying twice is harmless. */
final class WalReplay {
    private final WriteAheadLog.Setup setup;
    private final StorageFiles files;
    private final GroupId group;

    /** Entries and rolls. */
    private final List<WalRecord> log = new ArrayList<>();

    private final Map<String, List<WalRecord>> payloads = new LinkedHashMap<>();
    private @Nullable ByteBuffer vote;
    private @Nullable ByteBuffer registration;

    WalReplay(WriteAheadLog.Setup setup, GroupId group) {
        this.setup = setup;
        this.files = setup.files();
        this.group = group;
    }

    void add(WalRecord record) {
        switch (record.kind()) {
            case ENTRIES, ROLL -> log.add(record);
            case PAYLOAD ->
                payloads.computeIfAbsent(record.file(), file -> new ArrayList<>())
                        .add(record);
            case VOTE -> vote = record.bytes();
            case CREATE -> registration = record.bytes();
            case RELEASE -> {
                log.clear();
                payloads.clear();
                vote = null;
                registration = null;
            }
        }
    }

    boolean rolls() {
        return log.stream().anyMatch(record -> record.kind() == WalRecord.Kind.ROLL);
    }

    /** Entries and rolls. */
    List<WalRecord> log() {
        return log;
    }

    List<FileWrite> payloads() {
        return payloads.values().stream()
                .flatMap(List::stream)
                .map(WalRecord::fileWrite)
                .toList();
    }

    Optional<ByteBuffer> vote() {
        return Optional.ofNullable(vote);
    }

    /** Present if the records hold the group's creation, whether or not it has been registered since. */
    Optional<ByteBuffer> registration() {
        return Optional.ofNullable(registration);
    }

    /**
     * Durable when it returns. Only a roll, a group's creation or a file's first payload creates a file: any other that is missing was
     * sealed, deleted or lost, and opening detects the last. Different groups may be applied concurrently.
     */
    void apply() throws IOException {
        Path directory = setup.groupDirectory().apply(group);
        Path payloadDirectory = setup.payloadDirectory().apply(group);
        ByteBuffer unregistered = registration == null || setup.creations().isRegistered(group) ? null : registration;
        if (unregistered != null) {
            files.createDirectories(payloadDirectory);
            create(directory, Objects.requireNonNull(vote));
        }
        applyPayloads(payloadDirectory);
        applyLog(directory);
        if (unregistered != null) {
            setup.ends().addLog(group);
            setup.creations().register(group, unregistered);
        } else if (vote != null) {
            applyVote(vote, directory.resolve(VoteFile.NAME));
        }
        if (files.exists(directory.resolve(VoteFile.NAME))) {
            setup.ends().raiseLog(group, endIndex());
        }
    }

    private long endIndex() {
        long end = 0;
        for (int i = log.size() - 1; i >= 0 && end == 0; i--) {
            if (log.get(i).kind() == WalRecord.Kind.ENTRIES) {
                end = RaftLogFiles.endIndex(log.get(i).bytes());
            }
        }
        return end;
    }

    /** A group is registered before it writes a vote that was not logged, so the file cannot hold a later one. */
    private void create(Path directory, ByteBuffer loggedVote) throws IOException {
        files.createDirectories(directory);
        if (!hasSegmentAfter(directory, -1)) {
            files.open(LogDirectory.openSegment(directory, 0)).close();
        }
        WholeFiles.replace(files, directory.resolve(VoteFile.NAME), loggedVote);
    }

    private void applyPayloads(Path directory) throws IOException {
        boolean created = false;
        for (Map.Entry<String, List<WalRecord>> file : payloads.entrySet()) {
            Path path = directory.resolve(file.getKey());
            if (file.getValue().get(0).fileWrite().createsFile() && files.exists(directory)) {
                files.open(path).close();
                created = true;
            }
            write(file.getValue(), path);
        }
        if (created) {
            files.syncDirectory(directory);
        }
    }

    private void applyLog(Path directory) throws IOException {
        List<WalRecord> entries = new ArrayList<>();
        for (WalRecord record : log) {
            boolean rolls = record.kind() == WalRecord.Kind.ROLL;
            if (!entries.isEmpty() && (rolls || entries.get(0).startIndex() != record.startIndex())) {
                writeEntries(entries, directory);
                entries.clear();
            }
            if (rolls) {
                roll(record, directory);
            } else {
                entries.add(record);
            }
        }
        if (!entries.isEmpty()) {
            writeEntries(entries, directory);
        }
        if (rolls() && files.exists(directory)) {
            files.syncDirectory(directory);
        }
    }

    private void writeEntries(List<WalRecord> entries, Path directory) throws IOException {
        write(entries, LogDirectory.openSegment(directory, entries.get(0).startIndex()));
    }

    private void write(List<WalRecord> records, Path path) throws IOException {
        if (!files.exists(path)) {
            return;
        }
        // Written even if the bytes are there: after a failed sync, the page cache holds data that the disk does not.
        try (StorageFile file = files.open(path)) {
            for (WalRecord record : records) {
                file.write(record.bytes().duplicate(), record.position());
            }
            file.force();
        }
    }

    /** Completes a roll from wherever it stopped. Segments are purged oldest first, so a purged one is never created again. */
    private void roll(WalRecord roll, Path directory) throws IOException {
        Path open = LogDirectory.openSegment(directory, roll.startIndex());
        Path sealed = LogDirectory.sealedSegment(directory, roll.startIndex(), roll.lastIndex());
        if (files.exists(open)) {
            try (StorageFile file = files.open(open)) {
                file.truncate(roll.position());
            }
            files.rename(open, sealed);
        }
        if (files.exists(sealed) && !hasSegmentAfter(directory, roll.lastIndex())) {
            files.open(LogDirectory.openSegment(directory, roll.lastIndex() + 1))
                    .close();
        }
    }

    private boolean hasSegmentAfter(Path directory, long index) throws IOException {
        return files.list(directory).stream()
                .flatMap(name -> RaftLogFiles.segment(name).stream())
                .anyMatch(segment -> segment.startIndex() > index);
    }

    /** The file may hold a later vote, which was written directly while the write-ahead log was unavailable. */
    private void applyVote(ByteBuffer content, Path file) throws IOException {
        if (!files.exists(file)) {
            return;
        }
        Optional<RaftStorageMetadata> stored = VoteFile.decode(WholeFiles.read(files, file));
        RaftStorageMetadata logged = VoteFile.decode(content)
                .orElseThrow(() -> new IOException("the logged vote for " + file + " is malformed"));
        if (stored.isPresent()) {
            // The rename that put the stored vote in place may not be durable either.
            WholeFiles.replace(files, file, VoteFile.encode(later(stored.get(), logged)));
        }
    }

    static RaftStorageMetadata later(RaftStorageMetadata stored, RaftStorageMetadata logged) {
        boolean superseded = logged.getTerm() > stored.getTerm()
                || (logged.getTerm() == stored.getTerm()
                        && stored.getVotedFor().toString().isEmpty());
        return superseded ? logged : stored;
    }
}
