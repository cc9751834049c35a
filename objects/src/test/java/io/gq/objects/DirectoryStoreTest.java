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
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
        store.put("a", text("before the crash"));
        Path staging = root.resolve(".staging");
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
    void shouldPutWhileOtherProcessesRemoveTheEmptyDirectories() throws Exception {
        List<Callable<Boolean>> processes = IntStream.range(0, 4)
                .<Callable<Boolean>>mapToObj(process -> () -> {
                    ObjectStore own = new DirectoryStore(root);
                    for (int i = 0; i < 100; i++) {
                        own.put("a/b/c/" + process, text("x"));
                        assertThat(own.get("a/b/c/" + process)).isPresent();
                        own.list("a/", entry -> {});
                        own.delete("a/b/c/" + process);
                        own.put("a/shared/x", text("x"));
                        own.delete("a/shared/x");
                    }
                    return true;
                })
                .toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> result : threads.invokeAll(processes)) {
                result.get();
            }
        } finally {
            threads.shutdown();
        }

        assertThat(root.resolve("a")).doesNotExist();
        assertThat(root.resolve(".staging")).isEmptyDirectory();
    }

    @Test
    void shouldListAPrefixWithoutLookingAtOtherEntries() throws IOException {
        store.put("a/1", text("x"));
        Path unreadable = root.resolve("a/2");
        Files.createSymbolicLink(unreadable, unreadable);

        assertThat(names("a/1")).containsExactly("a/1");
        assertThatIOException().isThrownBy(() -> names("a/"));
    }

    @Test
    void shouldFailEveryCallWhileADirectoryThatMustExistIsMissing() throws IOException {
        store = DirectoryStore.inExisting(root);

        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> store.put("a/b", text("x")),
                () -> store.putIfAbsent("a/b", text("x")),
                () -> store.get("a/b"),
                () -> store.get("a/b", 0, 1),
                () -> store.delete("a/b"),
                () -> names("a/"))) {
            assertThatIOException().isThrownBy(call).withMessageContainingAll(root.toString(), "mounted");
        }
        assertThat(root.getParent()).doesNotExist();

        Files.createDirectories(root);
        store.put("a/b", text("x"));
        assertThat(names("")).containsExactly("a/b");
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
