package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/** Collects the records of a write-ahead log, in order, and writes them to the files of their groups. Replaying twice is harmless. */
final class WalReplay {
    private static final class Changes {
        /** Only those of the latest segment: a segment is synced before the next one is created. */
        final List<WalRecord> entries = new ArrayList<>();

        @Nullable
        ByteBuffer vote;
    }

    private final StorageFiles files;
    private final Map<GroupId, Changes> groups = new HashMap<>();

    WalReplay(StorageFiles files) {
        this.files = files;
    }

    void add(WalRecord record) {
        Changes changes = groups.computeIfAbsent(record.group(), group -> new Changes());
        switch (record.kind()) {
            case ENTRIES -> {
                if (!changes.entries.isEmpty() && changes.entries.get(0).startIndex() != record.startIndex()) {
                    changes.entries.clear();
                }
                changes.entries.add(record);
            }
            case VOTE -> changes.vote = record.bytes();
            case RELEASE -> groups.put(record.group(), new Changes());
        }
    }

    Set<GroupId> groups() {
        return Set.copyOf(groups.keySet());
    }

    /** Durable when it returns. Creates no file: a missing one was closed, deleted or lost, and opening the group detects the last. */
    void apply(GroupId group, Path directory) throws IOException {
        Changes changes = groups.getOrDefault(group, new Changes());
        if (!changes.entries.isEmpty()) {
            applyEntries(changes.entries, directory);
        }
        if (changes.vote != null) {
            applyVote(changes.vote, directory.resolve(VoteFile.NAME));
        }
    }

    private void applyEntries(List<WalRecord> records, Path directory) throws IOException {
        Path segment = GroupLogFiles.openSegment(directory, records.get(0).startIndex());
        if (!files.exists(segment)) {
            return;
        }
        // Written even if the bytes are there: after a failed sync, the page cache holds data that the disk does not.
        try (StorageFile file = files.open(segment)) {
            for (WalRecord record : records) {
                file.write(record.bytes().duplicate(), record.position());
            }
            file.force();
        }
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

    private static RaftStorageMetadata later(RaftStorageMetadata stored, RaftStorageMetadata logged) {
        boolean superseded = logged.getTerm() > stored.getTerm()
                || (logged.getTerm() == stored.getTerm()
                        && stored.getVotedFor().toString().isEmpty());
        return superseded ? logged : stored;
    }
}
