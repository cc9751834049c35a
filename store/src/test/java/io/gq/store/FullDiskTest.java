package io.gq.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.condition.OS.LINUX;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
            for (int number = 0; number < TABLE_FILES; number++) {
                if (!Files.exists(tableFile(number))) {
                    Files.createSymbolicLink(tableFile(number), Path.of("/dev/full"));
                }
            }
            assertThatThrownBy(() -> commit(store, 2)).hasMessageContaining("No space left");

            nanos.set(TimeUnit.MINUTES.toNanos(1));
            assertThatThrownBy(() -> commit(store, 3)).isInstanceOf(IOException.class);
            for (int number = 0; number < TABLE_FILES; number++) {
                if (Files.isSymbolicLink(tableFile(number))) {
                    Files.deleteIfExists(tableFile(number));
                }
            }

            commit(store, 4);
            assertThat(store.get(GROUP, new byte[] {1})).containsExactly(1);
            assertThat(store.get(GROUP, new byte[] {4})).containsExactly(4);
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
