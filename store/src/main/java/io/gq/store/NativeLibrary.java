package io.gq.store;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.io.NativeDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB's native code. By itself RocksDB unpacks it to a file that is deleted when the process ends, so each one that is killed would leave
 * 17 MB in the directory for temporary files.
 */
final class NativeLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

    private static boolean loaded;

    private NativeLibrary() {}

    /** Not for a static initializer, which would turn the explanation of a failure into an error with a stack trace. */
    static synchronized void load() {
        if (loaded) {
            return;
        }
        try {
            unpackAndLoad();
        } catch (RuntimeException e) {
            throw isBundled() ? e : wrongPlatform(e);
        }
        loaded = true;
    }

    private static boolean isBundled() {
        return RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb")) != null;
    }

    private static BrokerException wrongPlatform(RuntimeException cause) {
        return new BrokerException(
                ErrorCode.INVALID_CONFIG,
                "This installation of gq has no native libraries for " + System.getProperty("os.name") + " on "
                        + System.getProperty("os.arch") + ". Install the package for this platform.",
                cause);
    }

    private static void unpackAndLoad() {
        if (System.getenv("ROCKSDB_SHAREDLIB_DIR") != null) {
            RocksDB.loadLibrary(); // unpacks it there, and over what lies there
            return;
        }
        try {
            Path directory = Files.createTempDirectory(NativeDirectory.current(), "gq-rocksdb");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } finally {
                delete(directory);
            }
        } catch (IOException | UnsatisfiedLinkError e) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    NativeDirectory.problem()
                            .orElse("RocksDB's native library cannot be loaded from " + NativeDirectory.current() + ": "
                                    + e + ". To use another directory, set GQ_JAVA_OPTS=-Djava.io.tmpdir=DIR."),
                    e);
        }
        RocksDB.loadLibrary(); // finds it there
    }

    /** What is loaded stays. */
    private static void delete(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            LOG.info("native code of RocksDB left behind directory={} cause={}", directory, e.toString());
        }
    }
}
