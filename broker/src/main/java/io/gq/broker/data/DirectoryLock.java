package io.gq.broker.data;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a data directory for one user, in this process and among all. */
final class DirectoryLock implements Closeable {

    static final String NAME = "gq.lock";

    private static final Logger log = LoggerFactory.getLogger(DirectoryLock.class);

    /**
     * The directories this process has. The system gives a lock free when the process closes any channel of the file, so a second user
     * must not even open it.
     */
    private static final Set<Path> TAKEN = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /**
     * @param path of a directory that exists
     * @param options to open the lock's file with
     * @throws BrokerException DATA_DIR_IN_USE where somebody has it
     */
    static DirectoryLock take(Path path, OpenOption... options) throws IOException {
        Path directory = path.toRealPath();
        if (!TAKEN.add(directory)) {
            throw inUse(path);
        }
        FileChannel channel = null;
        boolean taken = false;
        try {
            channel = FileChannel.open(directory.resolve(NAME), options);
            taken = channel.tryLock() != null;
            if (!taken) {
                throw inUse(path);
            }
            return new DirectoryLock(directory, channel);
        } finally {
            if (!taken) {
                if (channel != null) {
                    channel.close();
                }
                TAKEN.remove(directory);
            }
        }
    }

    private static BrokerException inUse(Path path) {
        return new BrokerException(
                ErrorCode.DATA_DIR_IN_USE, "data_dir " + path + " is in use by another running broker");
    }

    /** Harmless when repeated. */
    @Override
    public void close() {
        if (!channel.isOpen()) {
            return;
        }
        try {
            channel.close();
        } catch (IOException e) {
            log.warn("closing the lock failed error={}", e.toString());
        }
        TAKEN.remove(directory);
    }
}
