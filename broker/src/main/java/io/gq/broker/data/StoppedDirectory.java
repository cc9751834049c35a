package io.gq.broker.data;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.io.NioStorageFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The data directory of a broker that does not run, and cannot be started before this is closed. */
public final class StoppedDirectory implements Closeable {

    private final Path path;
    private final DirectoryLock lock;

    private StoppedDirectory(Path path, DirectoryLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * @throws BrokerException DATA_DIR_IN_USE where a broker runs on it; DATA_DIR_MISMATCH where it is no data directory of gq;
     *     STORAGE_ERROR where it cannot be read
     */
    public static StoppedDirectory lock(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        if (!Files.exists(path.resolve(DirectoryLock.NAME))) {
            throw new BrokerException(
                    ErrorCode.DATA_DIR_MISMATCH, path + " is not a gq data directory: it has no " + DirectoryLock.NAME);
        }
        try {
            return new StoppedDirectory(path, DirectoryLock.take(path, StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "data_dir: " + path + ": " + e, e);
        }
    }

    public Path path() {
        return path;
    }

    /**
     * The cluster it belongs to; empty where it belongs to none yet.
     *
     * @throws BrokerException STORAGE_ERROR where what the directory says of itself is damaged or missing
     */
    public Optional<String> clusterId() {
        return meta().clusterId();
    }

    /** @throws BrokerException as {@link #clusterId} */
    public int featureLevel() {
        return meta().featureLevel();
    }

    /**
     * Describes the damage to the files without which the next start distrusts replicas.
     *
     * @throws BrokerException as {@link #clusterId}
     */
    public List<String> damagedRecords() {
        List<String> damage = new ArrayList<>();
        for (String name : List.of(BootRecord.NAME, StorageAges.NAME)) {
            Path file = path.resolve(name);
            try {
                if (DurableFiles.checked(DurableFiles.read(new NioStorageFiles(), file))
                        .isEmpty()) {
                    damage.add(file + " is corrupt");
                }
            } catch (NoSuchFileException e) {
                // Ages are stored only once another broker has responded.
                if (name.equals(BootRecord.NAME) && featureLevel() > Feature.LEVEL_FIRST) {
                    damage.add(file + " is missing");
                }
            } catch (IOException e) {
                damage.add(file + ": " + e);
            }
        }
        return damage;
    }

    private MetaFile meta() {
        try {
            return MetaFile.read(new NioStorageFiles(), path.resolve(MetaFile.NAME));
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "file: " + path.resolve(MetaFile.NAME) + ": " + e, e);
        }
    }

    @Override
    public void close() {
        lock.close();
    }
}
