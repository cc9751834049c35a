package io.gq.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gq.cli.backup.WriterLock;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.FakeS3;
import io.gq.objects.FakeS3.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A backup with two restore points, in a bucket with a lifecycle rule. */
class ArchivedBackupTest {

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private ObjectStore store;
    private BackupReader reader;
    private Manifest newest;
    private List<String> records;

    @BeforeEach
    void write() throws IOException {
        store = s3.open();
        reader = new BackupReader(store);
        SampleBackup backup = new SampleBackup(store);
        newest = backup.add(2);
        records = backup.objects(newest).stream()
                .filter(name -> name.endsWith(".records"))
                .toList();
    }

    @Test
    void shouldFailTheCheckBeforeARestoreUntilTheObjectIsRetrieved() throws IOException {
        s3.transition(records.get(0), Storage.DEEP_ARCHIVE);
        assertThatIOException()
                .isThrownBy(() -> reader.checkPresent(List.of(), newest.extents()))
                .withMessageContaining(records.get(0) + " is archived");

        s3.transition(records.get(0), Storage.RETRIEVED);
        long downloads = s3.count("GET", records.get(0));
        reader.checkPresent(List.of(), newest.extents());
        assertThat(s3.count("GET", records.get(0))).isEqualTo(downloads);
    }

    @Test
    void shouldNameEveryArchivedObjectWhenVerifying() throws IOException {
        records.forEach(name -> s3.transition(name, Storage.GLACIER));
        List<CorruptBackupException> problems = new ArrayList<>();

        assertThat(new BackupVerifier(store).verify(newest, bytes -> {}, problems::add))
                .isFalse();
        assertThat(problems)
                .allMatch(CorruptBackupException::isArchived)
                .extracting(CorruptBackupException::object)
                .containsExactlyInAnyOrderElementsOf(records);
    }

    @Test
    void shouldPruneAnArchivedManifestButNothingIfTheNewestPointIsArchived() throws IOException {
        PruneOptions keepOne = new PruneOptions();
        keepOne.keep = 1;
        BackupPruner pruner = new BackupPruner(store, false);
        s3.transition(BackupLayout.manifest(1), Storage.GLACIER);
        s3.transition(records.get(1), Storage.GLACIER);

        assertThatIOException()
                .isThrownBy(() -> pruner.prune(keepOne, Instant.EPOCH))
                .withMessageContaining(records.get(1) + " is archived");
        assertThat(reader.wasPruned(1)).isFalse();
        assertThat(reader.intactManifest(1)).isEmpty();

        s3.transition(records.get(1), Storage.STANDARD);
        assertThat(pruner.prune(keepOne, Instant.EPOCH).points()).containsExactly(1L);
    }

    @Test
    void shouldRemoveAnArchivedLock() throws IOException {
        String stale = BackupLayout.lock(new UUID(1, 2));
        store.put(stale, ByteBuffer.allocate(1));
        s3.transition(stale, Storage.GLACIER);

        WriterLock.acquire(store, notice -> {}).close();

        assertThat(store.get(stale)).isEmpty();
    }
}
