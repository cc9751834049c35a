package io.gq.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gq.core.BrokerException;
import io.gq.core.io.NativeDirectory;
import io.gq.core.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

class NativeLibraryTest {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    /** A process that dies without tidying up. */
    static final class Victim {
        private Victim() {}

        public static void main(String[] args) {
            NativeLibrary.load();
            Runtime.getRuntime().halt(RocksDB.rocksdbVersion().getMajor());
        }
    }

    /** Loads every library that a broker needs. Its argument is the data directory. */
    static final class Loader {
        private Loader() {}

        public static void main(String[] args) {
            NativeDirectory.select(List.of(Path.of(args[0])));
            NativeLibrary.load();
            for (Compression codec : Compression.values()) {
                System.out.println(codec.decompress(codec.compress(ByteBuffer.allocate(7)), 7)
                        .remaining());
            }
        }
    }

    /** Prints why a store does not open. Its argument is the store's directory. */
    static final class Opener {
        private Opener() {}

        public static void main(String[] args) {
            try {
                RocksStateStore.openVerified(Path.of(args[0])).close();
            } catch (BrokerException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    @Test
    void shouldNameThePlatformIfItsLibraryIsMissing(@TempDir Path root) throws Exception {
        Process opener = new ProcessBuilder(
                        JAVA, "-Dos.name=FreeBSD", "-cp", CLASS_PATH, Opener.class.getName(), root.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(opener.getInputStream().readAllBytes())
                .asString()
                .contains("has no native libraries for FreeBSD on")
                .doesNotContain("\tat ");
        assertThat(opener.waitFor()).isZero();
    }

    @Test
    void shouldUseTheDataDirectoryIfTheTemporaryOneIsNoexec(@TempDir Path root) throws Exception {
        Process loader = startWithNoexec(root, root.resolve("data"));

        assertThat(loader.getInputStream().readAllBytes())
                .asString()
                .contains("7\n".repeat(Compression.values().length));
        assertThat(loader.waitFor()).isZero();
        assertThat(root.resolve("data").resolve(NativeDirectory.NAME)).isDirectory();
    }

    @Test
    void shouldNameTheDirectoriesIfAllAreNoexec(@TempDir Path root) throws Exception {
        Path data = root.resolve("noexec/data");
        Process loader = startWithNoexec(root, data);

        assertThat(loader.getInputStream().readAllBytes())
                .asString()
                .contains("mounted noexec", data.toString(), "-Djava.io.tmpdir=DIR");
        assertThat(loader.waitFor()).isNotZero();
    }

    /** The process has a mount namespace of its own, in which its temporary and home directory is a noexec tmpfs. */
    private static Process startWithNoexec(Path root, Path data) throws IOException, InterruptedException {
        String noexec = Files.createDirectory(root.resolve("noexec")).toString();
        String mounted = "unshare -rm sh -c 'mount -t tmpfs -o noexec tmpfs \"$0\" && exec \"$@\"' \"$@\"";
        assumeTrue(
                new ProcessBuilder("sh", "-c", mounted, "sh", noexec, "true")
                                .start()
                                .waitFor()
                        == 0,
                "needs mount namespaces");
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        mounted,
                        "sh",
                        noexec,
                        JAVA,
                        "-Djava.io.tmpdir=" + noexec,
                        "-Duser.home=" + noexec,
                        "-cp",
                        CLASS_PATH,
                        Loader.class.getName(),
                        data.toString())
                .redirectErrorStream(true)
                .start();
    }

    @Test
    void shouldLeaveNoFileBehindWhenTheProcessIsKilled(@TempDir Path temporary)
            throws IOException, InterruptedException {
        Process victim = new ProcessBuilder(
                        JAVA, "-Djava.io.tmpdir=" + temporary, "-cp", CLASS_PATH, Victim.class.getName())
                .inheritIO()
                .start();

        assertThat(victim.waitFor()).as("RocksDB answers").isPositive();
        assertThat(temporary).isEmptyDirectory();
    }
}
