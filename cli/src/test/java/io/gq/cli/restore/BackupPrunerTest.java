package io.gq.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupPrunerTest {

    private static final Instant NOW = Instant.ofEpochMilli(6_500);

    private ObjectStore store;
    private SampleBackup backup;
    private BackupReader reader;
    private Manifest newest;

    @BeforeEach
    void writeSixPoints(@TempDir Path directory) throws IOException {
        store = new DirectoryStore(directory);
        backup = new SampleBackup(store);
        reader = new BackupReader(store);
        newest = backup.add(6);
    }

    private static PruneOptions keep(int points) {
        PruneOptions options = new PruneOptions();
        options.keep = points;
        return options;
    }

    private Set<String> stored(String prefix) throws IOException {
        Set<String> names = new TreeSet<>();
        store.list(prefix, entry -> names.add(entry.name()));
        return names;
    }

    /** Verifies every point, and returns the objects that they need. */
    private Set<String> verifyAll() throws IOException {
        Set<String> needed = new TreeSet<>();
        for (long point : reader.points()) {
            Manifest manifest = reader.manifest(point);
            new BackupVerifier(store).verify(manifest, bytes -> {});
            needed.addAll(backup.objects(manifest));
        }
        return needed;
    }

    @ParameterizedTest
    @CsvSource({
        "2, , 5",
        "1, , 6",
        "100, , 1",
        ", 0, 6",
        ", 2000, 4",
        ", 2500, 4",
        ", 9000, 1",
        "4, 2000, 3",
        "1, 2000, 4"
    })
    void shouldKeepExactlyWhatTheKeptPointsNeed(Integer keep, Long keepForMs, long oldestKept) throws IOException {
        PruneOptions options = new PruneOptions();
        options.keep = keep;
        options.keepFor = keepForMs == null ? null : Duration.ofMillis(keepForMs);

        new BackupPruner(store, false).prune(options, NOW);

        assertThat(reader.points()).startsWith(oldestKept).endsWith(6L);
        assertThat(stored(BackupLayout.DATA)).isEqualTo(verifyAll());
    }

    @Test
    void shouldReportTheSameInADryRunAndDeleteNothing() throws IOException {
        Set<String> before = stored("");

        BackupPruner.Result planned = new BackupPruner(store, true).prune(keep(2), NOW);

        assertThat(stored("")).isEqualTo(before);
        assertThat(new BackupPruner(store, false).prune(keep(2), NOW)).isEqualTo(planned);
        assertThat(planned.objects() + planned.points().size())
                .isEqualTo(before.size() - stored("").size());
    }

    @Test
    void shouldSpareARunningWriterAndForeignFilesButNotLeftoversOfAKilledWriter() throws IOException {
        ObjectRef leftover = backup.put("records", ByteBuffer.allocate(1));
        store.put("data/notes.txt", ByteBuffer.allocate(1));
        Manifest unfinished = backup.begin();

        new BackupPruner(store, false).prune(keep(1), NOW);
        backup.finish(unfinished);

        assertThat(reader.points()).containsExactly(6L, 7L);
        assertThat(stored(""))
                .containsAll(verifyAll())
                .contains("data/notes.txt")
                .doesNotContain(leftover.name());
    }

    @Test
    void shouldLeaveOnlyCompletePointsWhereverItIsKilled() throws IOException {
        int kills = 0;
        while (catchThrowable(() -> new BackupPruner(new OneDelete(store), false).prune(keep(1), NOW))
                instanceof IOException) {
            kills++;
            verifyAll();
        }

        assertThat(kills).isGreaterThan(5);
        new BackupPruner(store, false).prune(keep(1), NOW);
        assertThat(stored(BackupLayout.DATA)).isEqualTo(verifyAll());
    }

    @Test
    void shouldDeleteNothingWhileTheNewestPointIsIncomplete() throws IOException {
        String lost = newest.metadata().get(0).name();
        store.delete(lost);
        Set<String> before = stored("");

        assertThatThrownBy(() -> new BackupPruner(store, false).prune(keep(1), NOW))
                .isInstanceOf(CorruptBackupException.class)
                .hasMessageContaining(lost);
        assertThat(stored("")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"4, , 0, 6", "4, , 2500, 3", "4, 3, , 3", "5, , 2500, 4", "1, 6, , 1", "1, 5, , 2"})
    void shouldPruneAroundACorruptManifest(long corrupt, Integer keep, Long keepForMs, long oldestKept)
            throws IOException {
        String name = BackupLayout.manifest(corrupt);
        byte[] intact = store.get(name).orElseThrow();
        store.put(name, ByteBuffer.allocate(3));
        PruneOptions options = new PruneOptions();
        options.keep = keep;
        options.keepFor = keepForMs == null ? null : Duration.ofMillis(keepForMs);

        new BackupPruner(store, false).prune(options, NOW);

        assertThat(reader.points()).startsWith(oldestKept).endsWith(6L);
        if (corrupt >= oldestKept) {
            store.put(name, ByteBuffer.wrap(intact));
        }
        assertThat(stored(BackupLayout.DATA)).isEqualTo(verifyAll());
    }

    @Test
    void shouldKeepAnEarlierPointIfAPageOfTheOldestIsCorrupt() throws IOException {
        backup.add(6);
        String page = backup.objects(reader.manifest(6)).stream()
                .filter(name -> name.startsWith("data/0000000006/") && name.endsWith(".page"))
                .filter(backup.objects(reader.manifest(7))::contains)
                .findFirst()
                .orElseThrow();
        byte[] intact = store.get(page).orElseThrow();
        store.put(page, ByteBuffer.allocate(intact.length));

        BackupPruner.Result result = new BackupPruner(store, false).prune(keep(6), NOW);

        assertThat(result.notice()).get().asString().contains(page);
        assertThat(reader.points()).startsWith(5L);
        store.put(page, ByteBuffer.wrap(intact));
        assertThat(stored(BackupLayout.DATA)).isEqualTo(verifyAll());
    }

    @Test
    void shouldDeleteNothingWhileAPageOfTheNewestPointIsCorrupt() throws IOException {
        ObjectRef page = newest.extents().get(0).object();
        store.put(page.name(), ByteBuffer.allocate(page.bytes()));
        Set<String> before = stored("");

        assertThatThrownBy(() -> new BackupPruner(store, false).prune(keep(1), NOW))
                .hasMessageContainingAll(page.name(), ".page", "checksum");
        assertThat(stored("")).isEqualTo(before);
    }

    @Test
    void shouldKeepTheLastCopyOfATopicWhileAKeptPointLacksIt() throws IOException {
        for (int point = 7; point <= 9; point++) {
            backup.addWithout(6);
        }

        BackupPruner.Result result = new BackupPruner(store, false).prune(keep(1), NOW);

        assertThat(reader.points()).containsExactly(6L, 9L);
        assertThat(result.kept()).isEqualTo(2);
        assertThat(result.notice()).get().asString().contains("keeps", "logs (unavailable; last copied in point 6)");
        assertThat(stored(BackupLayout.DATA)).isEqualTo(verifyAll());

        backup.add(1);
        new BackupPruner(store, false).prune(keep(2), NOW);
        assertThat(reader.points()).containsExactly(6L, 9L, 10L);
        assertThat(stored(BackupLayout.DATA)).isEqualTo(verifyAll());
        new BackupPruner(store, false).prune(keep(1), NOW);
        assertThat(reader.points()).containsExactly(10L);
    }

    @Test
    void shouldDropALastCopyOnRequestAndSaySo() throws IOException {
        backup.addWithout(6);
        PruneOptions options = keep(1);
        options.dropLastCopies = true;

        assertThat(new BackupPruner(store, false).prune(options, NOW).notice())
                .get()
                .asString()
                .contains("removes", "logs");
        assertThat(reader.points()).containsExactly(7L);
    }

    /** Fails like a killed process after one deletion. */
    private record OneDelete(ObjectStore store, AtomicInteger deletes) implements ObjectStore {

        OneDelete(ObjectStore store) {
            this(store, new AtomicInteger());
        }

        @Override
        public synchronized void delete(String name) throws IOException {
            if (deletes.getAndIncrement() > 0) {
                throw new IOException("killed");
            }
            store.delete(name);
        }

        @Override
        public void put(String name, ByteBuffer content) {
            throw new AssertionError("pruning writes nothing");
        }

        @Override
        public boolean putIfAbsent(String name, ByteBuffer content) {
            throw new AssertionError("pruning writes nothing");
        }

        @Override
        public Optional<byte[]> get(String name) throws IOException {
            return store.get(name);
        }

        @Override
        public Optional<byte[]> get(String name, int position, int length) throws IOException {
            return store.get(name, position, length);
        }

        @Override
        public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
            store.list(prefix, entries);
        }

        @Override
        public String locationOf(String name) {
            return name;
        }

        @Override
        public void close() {}
    }
}
