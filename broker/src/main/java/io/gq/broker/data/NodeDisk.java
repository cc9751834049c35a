package io.gq.broker.data;

import io.gq.broker.config.StorageConfig;
import io.gq.core.io.StorageFiles;
import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The storage of a broker's machine. Thread-safe. */
public interface NodeDisk {

    StorageFiles files();

    /** How many segments, indexes and Raft logs the broker keeps open. */
    int openFilesMax();

    /** Creates a directory that only its owner can read, and its parents. Does nothing if it exists. */
    void createPrivate(Path directory) throws IOException;

    /**
     * Reserves a directory for this broker until the result is closed.
     *
     * @throws io.gq.core.BrokerException DATA_DIR_IN_USE if another broker has it
     */
    Lock lock(Path directory) throws IOException;

    /** Makes everything in and below a directory durable. Does nothing if it does not exist. */
    void syncTree(Path directory) throws IOException;

    /** The file system that holds a directory. */
    DiskGuard.Disk space(Path directory);

    /** Identifies the kernel's present run, after which unsynced writes may be gone; empty if the machine reports none. */
    Optional<String> bootId();

    /** @param nanoClock monotonic, nanoseconds */
    StateStore openStore(Path directory, StorageConfig config, LongSupplier nanoClock) throws IOException;

    /** The reservation of a directory. Closing it again is harmless. */
    interface Lock extends AutoCloseable {
        @Override
        void close();
    }
}
