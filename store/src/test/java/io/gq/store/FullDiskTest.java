package io.gq.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.condition.OS.LINUX;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(LINUX)
final class FullDiskTest {
    private static final GroupId GROUP = new GroupId(new UUID(1, 1));
    private static final int TABLE_FILES = 500;

    @TempDir
    Path directory;

    @Test
    void shouldReopenWhenRocksDbKeepsFailingAlthoughThereIsSpace() throws IOException {
        AtomicLong nanos = new AtomicLong();
        try (RocksStateStore store = RocksStateStore.open(directory, RocksStateStoreConfig.defaults(), nanos::get)) {
            commit(store, 1);
            fillDisk();
            assertThatThrownBy(() -> commit(store, 2)).hasMessageContaining("No space left");

            nanos.set(TimeUnit.MINUTES.toNanos(1));
            assertThatThrownBy(() -> commit(store, 3)).isInstanceOf(IOException.class);
            freeDisk();

            commit(store, 4);
            assertThat(store.get(GROUP, new byte[] {1})).containsExactly(1);
            assertThat(store.get(GROUP, new byte[] {4})).containsExactly(4);
        }
    }

    /** Each flush that RocksDB queues in its error state delays the recovery by a second. The clock stands still, so nothing reopens the store. */
    @Test
    void shouldResumeAfterManyFlushesOnAFullDisk() throws IOException {
        try (RocksStateStore store = RocksStateStore.open(directory, RocksStateStoreConfig.defaults(), () -> 0)) {
            fillDisk();
            assertThatThrownBy(() -> commit(store, 1)).hasMessageContaining("No space left");
            for (int attempt = 0; attempt < 100; attempt++) {
                assertThatThrownBy(store::flush).hasMessageContaining("No space left");
            }

            freeDisk();

            await().atMost(Duration.ofSeconds(60))
                    .ignoreException(IOException.class)
                    .untilAsserted(store::flush);
            assertThat(store.get(GROUP, new byte[] {1})).containsExactly(1);
        }
    }

    private void fillDisk() throws IOException {
        for (int number = 0; number < TABLE_FILES; number++) {
            if (!Files.exists(tableFile(number))) {
                Files.createSymbolicLink(tableFile(number), Path.of("/dev/full"));
            }
        }
    }

    private void freeDisk() throws IOException {
        for (int number = 0; number < TABLE_FILES; number++) {
            if (Files.isSymbolicLink(tableFile(number))) {
                Files.deleteIfExists(tableFile(number));
            }
        }
    }

    private Path tableFile(int number) {
        return directory.resolve("%06d.sst".formatted(number));
    }

    private static void commit(RocksStateStore store, int row) throws IOException {
        StateStore.Batch batch = store.batch(GROUP);
        batch.put(new byte[] {(byte) row}, new byte[] {(byte) row});
        store.commit(batch);
    }
}
