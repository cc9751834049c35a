package io.gq.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gq.core.objects.ObjectStore;
import io.gq.testing.ObjectStoreContract;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends ObjectStoreContract {

    private Path root;
    private ObjectStore store;

    @BeforeEach
    void open(@TempDir Path directory) {
        root = directory.resolve("my backups/daily");
        store = new DirectoryStore(root);
    }

    @Override
    protected ObjectStore store() {
        return store;
    }

    @Test
    void shouldHideAndRemoveTheFileOfAKilledWriter() throws IOException {
        Path staging = Files.createDirectories(root.resolve(".staging"));
        Path abandoned = Files.writeString(staging.resolve("object1"), "half");
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
        Path inFlight = Files.writeString(staging.resolve("object2"), "half");

        store.put("a", text("x"));

        assertThat(names("")).containsExactly("a");
        assertThat(abandoned).doesNotExist();
        assertThat(inFlight).exists();
    }

    @Test
    void shouldKeepObjectsPrivateAndRemoveEmptyDirectories() throws IOException {
        store.put("a/b/c", text("x"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a/b/c"))))
                .isEqualTo("rw-------");

        store.delete("a/b/c");

        assertThat(root.resolve("a")).doesNotExist();
        assertThat(root).isDirectory();
    }

    @Test
    void shouldNotCreateTheDirectoryByReading() throws IOException {
        assertThat(names("")).isEmpty();
        assertThat(store.get("a")).isEmpty();
        assertThat(root).doesNotExist();
    }

    @Test
    void shouldNameAFileThatIsTooLargeOrInTheWay() throws IOException {
        Path large = Files.createDirectories(root).resolve("large");
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(ObjectStore.OBJECT_BYTES_MAX + 1L);
        }

        assertThatIOException().isThrownBy(() -> store.get("large")).withMessageContaining(large.toString());
        assertThatIOException()
                .isThrownBy(() -> new DirectoryStore(large).put("a", text("x")))
                .withMessage(large + " is not a directory.");
    }
}
