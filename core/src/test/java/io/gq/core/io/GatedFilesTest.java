package io.gq.core.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class GatedFilesTest {

    private final List<Long> measured = new CopyOnWriteArrayList<>();
    private final SyncGate gate = new SyncGate(1, () -> 0, measured::add);
    private final DiskCalls calls = new DiskCalls(System::nanoTime);
    private final StorageFiles files =
            new GatedFiles(new NioStorageFiles(), gate, calls, path -> path.endsWith("exempt"));

    @TempDir
    Path directory;

    @Test
    @Timeout(20)
    void shouldSyncOnlyWhenTheGateIsFreeAndReadAndWriteAlways() throws Exception {
        try (StorageFile file = files.open(directory.resolve("f"))) {
            gate.enter();
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);
            ByteBuffer read = ByteBuffer.allocate(3);
            assertThat(file.read(read, 0)).isEqualTo(3);
            assertThat(file.size()).isEqualTo(3);

            CompletableFuture<Void> synced = CompletableFuture.runAsync(() -> force(file));
            assertThatThrownBy(() -> synced.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            gate.leave(0);

            synced.get(10, TimeUnit.SECONDS);
        }
        gate.enter(); // it was given back
        gate.leave(0);
        files.syncDirectory(directory);
        assertThat(files.list(directory)).containsExactly(Path.of("f"));
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldSyncExemptFilesWhileTheGateIsTaken() throws Exception {
        gate.enter();
        Path exempt = directory.resolve("exempt");
        files.createDirectory(exempt);
        files.syncDirectory(exempt);
        try (StorageFile file = files.open(exempt.resolve("exempt"))) {
            file.force();
        }

        assertThat(measured).hasSize(2);
    }

    @Test
    void shouldTrackACallOnlyWhileItIsOutstanding() throws Exception {
        calls.run(() -> assertThat(calls.longestNanos()).isPresent());
        assertThatThrownBy(() -> files.open(directory.resolve("missing/f"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> files.syncDirectory(directory.resolve("missing")))
                .isInstanceOf(IOException.class);

        assertThat(calls.longestNanos()).isEmpty();
    }

    private static void force(StorageFile file) {
        try {
            file.force();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
