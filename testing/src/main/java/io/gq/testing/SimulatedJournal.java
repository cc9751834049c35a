package io.gq.testing;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.FileWrite;
import io.gq.core.replication.PayloadStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The payloads in a simulated replica's write-ahead log. It survives every crash. */
public final class SimulatedJournal {

    private static final int WRITES_BEFORE_SYNC = 20;

    private final Path directory;
    private final List<FileWrite> writes = new ArrayList<>();

    /** @param directory has the files of the machine's payloads */
    public SimulatedJournal(Path directory) {
        this.directory = directory;
    }

    /** Takes the store's waiting writes. Returns false if they need a flush instead. */
    public boolean take(PayloadStore payloads, int bytesMax) {
        List<FileWrite> taken = payloads.journal(bytesMax);
        if (taken != null) {
            writes.addAll(taken);
        }
        return taken != null;
    }

    public boolean isFull() {
        return writes.size() >= WRITES_BEFORE_SYNC;
    }

    /** Drops the writes once the store has synced them. */
    public void reclaim(PayloadStore payloads) {
        try {
            payloads.syncJournaled();
            writes.clear();
        } catch (IOException powerLost) {
            // They are replayed at the next start.
        }
    }

    public void replay(StorageFiles files) throws IOException {
        for (FileWrite write : writes) {
            Path path = directory.resolve(write.file());
            if (files.exists(write.createsFile() ? directory : path)) {
                try (StorageFile file = files.open(path)) {
                    file.write(write.bytes().duplicate(), write.position());
                    file.force();
                }
                files.syncDirectory(directory);
            }
        }
        writes.clear();
    }
}
