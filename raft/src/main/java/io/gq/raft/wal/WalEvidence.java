package io.gq.raft.wal;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.SyncedEnds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What is recorded outside the write-ahead log about its files, so that a missing file or a lost end is noticed. From feature level 5 that
 * is the synced length of each file, in {@link SyncedEnds}. Before, it is only a marker beside the directory, which exists while groups
 * depend on any file. Not thread-safe.
 */
final class WalEvidence {
    private final StorageFiles files;
    private final Path directory;
    private final SyncedEnds ends;
    private final Path marker;

    /** Whether the marker durably exists; null if that is unknown. */
    private @Nullable Boolean marked;

    WalEvidence(StorageFiles files, Path directory, SyncedEnds ends) {
        this.files = files;
        this.directory = directory;
        this.ends = ends;
        this.marker = directory.resolveSibling(directory.getFileName() + ".in-use");
    }

    /** Passes on the files with their records, oldest first, and returns a sentence for each kind of damage. Changes nothing. */
    List<String> read(BiConsumer<WalFile, WalFile.Content> consumer) throws IOException {
        List<String> damage = new ArrayList<>();
        try {
            ends.checkIntact();
        } catch (DamagedReplicaException e) {
            damage.add(String.valueOf(e.getMessage()));
        }
        Map<UUID, Long> expected = ends.walFiles();
        boolean hasBlocks = false;
        for (WalFile file : WalFile.list(files, directory, expected)) {
            expected.remove(file.id());
            WalFile.Content content = file.read();
            content.damage().ifPresent(damage::add);
            hasBlocks |= file.hasBlocks();
            consumer.accept(file, content);
        }
        if (!expected.isEmpty() || (!hasBlocks && files.exists(marker))) {
            damage.add("files of the write-ahead log in " + directory + " are missing or empty");
        }
        return damage;
    }

    /**
     * A block has been synced.
     *
     * @param first whether it is the file's first
     */
    void appended(WalFile file, boolean first) throws IOException {
        if (file.isWitnessed()) {
            ends.setWalFile(file.id(), file.endPosition());
            if (first) {
                ends.sync();
            }
        } else if (!Boolean.TRUE.equals(marked)) {
            marked = null;
            files.open(marker).close();
            files.syncDirectory(Directories.parent(marker));
            marked = true;
        }
    }

    /** Removes the marker unless one of the files needs it. */
    void unmarkExcept(List<WalFile> remaining) throws IOException {
        boolean needed = remaining.stream().anyMatch(file -> !file.isWitnessed() && file.hasBlocks());
        if (!needed && !Boolean.FALSE.equals(marked)) {
            marked = null;
            files.delete(marker);
            files.syncDirectory(Directories.parent(marker));
            marked = false;
        }
    }

    /** Removes the evidence of the damage that {@link #read} has found outside these files. */
    void forgetAllBut(List<WalFile> present) throws IOException {
        ends.allowRepair();
        for (UUID id : ends.walFiles().keySet()) {
            if (present.stream().noneMatch(file -> file.id().equals(id))) {
                ends.setWalFile(id, 0);
            }
        }
        ends.sync();
        unmarkExcept(present);
    }
}
