package io.gq.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.store.format.BackupLayout;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriterLockTest {

    private static final Duration SHORT = Duration.ofMillis(120);
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String CRASHED = BackupLayout.lock(new UUID(1, 2));

    private final List<String> notices = new ArrayList<>();
    private ObjectStore store;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new DirectoryStore(directory);
    }

    @Test
    void shouldRejectASecondWriterAndLeaveTheFirstOnesLock() throws IOException {
        try (WriterLock first = WriterLock.acquire(store, notices::add, SHORT, "one")) {
            List<String> held = locks();

            assertThatThrownBy(() -> WriterLock.acquire(store, notices::add, LONG, "two"))
                    .hasMessageContainingAll("Another process is writing", held.get(0));
            assertThat(locks()).isEqualTo(held);
        }
        assertThat(locks()).isEmpty();
    }

    @Test
    void shouldTakeOverWithoutWaitingFromAProcessThatHasExitedOnThisMachine() throws IOException {
        store.put(CRASHED, ByteBuffer.wrap("one 999999999 7".getBytes(UTF_8)));

        try (WriterLock lock = WriterLock.acquire(store, notices::add, LONG, "one")) {
            assertThat(notices).isEmpty();
            assertThat(locks()).hasSize(1).doesNotContain(CRASHED);
        }
    }

    @Test
    void shouldTakeOverFromAnotherMachineAfterALeaseWithoutRenewal() throws IOException {
        store.put(CRASHED, ByteBuffer.wrap("two 999999999 7".getBytes(UTF_8)));

        try (WriterLock lock = WriterLock.acquire(store, notices::add, SHORT, "one")) {
            assertThat(notices).hasSize(1);
            assertThat(locks()).hasSize(1).doesNotContain(CRASHED);
        }
    }

    @Test
    void shouldNeitherWaitForNorDeleteFilesThatAreNotLocks() throws IOException {
        store.put("locks/app.lock", ByteBuffer.wrap("mine".getBytes(UTF_8)));

        WriterLock.acquire(store, notices::add, SHORT, "one").close();

        assertThat(notices).isEmpty();
        assertThat(locks()).containsExactly("locks/app.lock");
    }

    private List<String> locks() throws IOException {
        List<String> names = new ArrayList<>();
        store.list(BackupLayout.LOCKS, entry -> names.add(entry.name()));
        return names;
    }
}
