package io.gq.broker.data;

import com.sun.management.UnixOperatingSystemMXBean;
import io.gq.broker.config.StorageConfig;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFiles;
import io.gq.core.store.StateStore;
import io.gq.store.RocksStateStore;
import io.gq.store.RocksStateStoreConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The storage of this machine. */
public final class LocalDisk implements NodeDisk {

    /** For tests, which cannot restart the machine. */
    private static final Path BOOT_ID = Path.of(System.getProperty("gq.boot_id_file", BootRecord.BOOT_ID.toString()));

    /** A file takes two descriptors, and half of all descriptors are left to connections and the state store. */
    private static final long LIMIT_PER_OPEN_FILE = 4;

    private final StorageFiles files = new NioStorageFiles();

    @Override
    public StorageFiles files() {
        return files;
    }

    @Override
    public int openFilesMax() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : -1;
        return limit < 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, limit / LIMIT_PER_OPEN_FILE);
    }

    @Override
    public void createPrivate(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (directory.getParent() != null) {
            Files.createDirectories(directory.getParent());
        }
        Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    @Override
    public Lock lock(Path directory) throws IOException {
        return DirectoryLock.take(directory, StandardOpenOption.CREATE, StandardOpenOption.WRITE)::close;
    }

    @Override
    public void syncTree(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        List<Path> all;
        try (Stream<Path> tree = Files.walk(directory)) {
            all = tree.filter(p -> Files.isDirectory(p) || Files.isRegularFile(p))
                    .toList();
        }
        for (Path path : all) {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    @Override
    public DiskGuard.Disk space(Path directory) {
        return new DirectoryDisk(directory);
    }

    @Override
    public Optional<String> bootId() {
        return BootRecord.bootId(BOOT_ID);
    }

    @Override
    public StateStore openStore(Path directory, StorageConfig config, LongSupplier nanoClock) throws IOException {
        RocksStateStoreConfig tables = new RocksStateStoreConfig(
                config.storeBytes(),
                config.writeCacheBytes(),
                RocksStateStoreConfig.defaults().openFilesMax());
        return RocksStateStore.open(directory, tables, nanoClock);
    }
}
