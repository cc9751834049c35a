package io.gq.broker.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BudgetedFilesTest {
    private static final int OPEN_MAX = 3;

    @TempDir
    Path directory;

    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile boolean syncsFail;
    private final StorageFiles files =
            new BudgetedFiles(watched(StorageFiles.class, new NioStorageFiles(), this::afterCall), OPEN_MAX);

    private static <T> T watched(Class<T> type, T real, BiFunction<String, Object, Object> afterCall) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            try {
                return afterCall.apply(method.getName(), method.invoke(real, args));
            } catch (InvocationTargetException | UncheckedIOException e) {
                throw e.getCause();
            }
        }));
    }

    private Object afterCall(String method, Object result) {
        if (method.equals("open")) {
            open.incrementAndGet();
            return watched(StorageFile.class, (StorageFile) result, this::afterCall);
        }
        if (method.equals("close")) {
            open.decrementAndGet();
        } else if (method.equals("force") && syncs.incrementAndGet() > 0 && syncsFail) {
            throw new UncheckedIOException(new IOException("Input/output error"));
        }
        return result;
    }

    private StorageFile create(String name, int value) throws IOException {
        StorageFile file = files.open(directory.resolve(name));
        write(file, value);
        return file;
    }

    private static void write(StorageFile file, int value) throws IOException {
        file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, value), 0);
    }

    private static int read(StorageFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES);
        assertThat(file.read(bytes, 0)).isEqualTo(Integer.BYTES);
        return bytes.getInt(0);
    }

    /** Displaces every file that can be closed. */
    private void crowd() throws IOException {
        for (int i = 0; i < 10 * OPEN_MAX; i++) {
            StorageFile unused = create("other" + i, i);
        }
    }

    @Test
    void shouldServeMoreFilesThanItKeepsOpenWithoutFurtherSyncs() throws IOException {
        List<StorageFile> held = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            held.add(create("f" + i, i));
            held.get(i).force();
        }
        for (int i = 0; i < 20; i++) {
            assertThat(read(held.get(i))).isEqualTo(i);
            assertThat(open).hasValue(OPEN_MAX);
        }
        assertThat(syncs).hasValue(20);

        for (StorageFile file : held) {
            file.close();
            assertThatThrownBy(file::size).isInstanceOf(ClosedChannelException.class);
        }
        assertThat(open).hasValue(0);
    }

    @Test
    void shouldLeaveSyncsToWriters() throws IOException {
        StorageFile file = create("f", 7);
        crowd();
        syncs.set(0);

        assertThat(read(file)).isEqualTo(7);
        assertThat(syncs).hasValue(0);
        assertThat(open).hasValue(OPEN_MAX + 1);

        write(file, 8);
        assertThat(syncs).hasValue(1);
        assertThat(open).hasValue(OPEN_MAX);
    }

    @Test
    void shouldReportAFailedSyncOfAFileThatItClosed() throws IOException {
        StorageFile file = create("f", 7);
        syncsFail = true;
        crowd();
        syncsFail = false;

        assertThatThrownBy(file::force).hasMessageContaining("Input/output error");
        assertThatThrownBy(() -> write(file, 8)).hasMessageContaining("an earlier sync failed");
        assertThat(read(file)).isEqualTo(7);
    }

    @Test
    void shouldFollowAFileThatLosesItsName() throws IOException {
        files.createDirectory(directory.resolve("folder"));
        StorageFile deleted = create("deleted", 1);
        StorageFile replaced = create("replaced", 2);
        StorageFile renamed = create("renamed", 3);
        StorageFile moved = create("folder/moved", 4);
        crowd();

        files.delete(directory.resolve("deleted"));
        files.rename(directory.resolve("renamed"), directory.resolve("replaced"));
        files.rename(directory.resolve("folder"), directory.resolve("elsewhere"));
        create("deleted", 5).close();
        crowd();

        assertThat(List.of(read(deleted), read(replaced), read(renamed), read(moved)))
                .containsExactly(1, 2, 3, 4);
    }

    @Test
    void shouldNotCreateAFileThatHasVanished() throws IOException {
        StorageFile file = create("f", 7);
        crowd();
        Files.delete(directory.resolve("f"));

        assertThatThrownBy(() -> write(file, 8)).isInstanceOf(NoSuchFileException.class);
        assertThat(directory.resolve("f")).doesNotExist();
    }

    @Test
    void shouldNeverCloseAFileUnderItsUser() {
        List<CompletableFuture<Void>> users = IntStream.range(0, 4)
                .mapToObj(user -> CompletableFuture.runAsync(() -> use(user), task -> new Thread(task).start()))
                .toList();

        users.forEach(CompletableFuture::join);
        assertThat(open).hasValue(0);
    }

    private void use(int user) {
        Random random = new Random(user);
        try (StorageFile first = create(user + "a", 0);
                StorageFile second = create(user + "b", 0)) {
            for (int i = 0; i < 200; i++) {
                StorageFile file = random.nextBoolean() ? first : second;
                write(file, i);
                assertThat(read(file)).as("seed %d", user).isEqualTo(i);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
