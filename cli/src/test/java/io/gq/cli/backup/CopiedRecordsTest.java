package io.gq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the second restore point may reuse of the first, whose twelve objects of ten records are in pages. */
class CopiedRecordsTest {

    private static final String GROUP = "g";

    private final List<BackupExtent> data = new ArrayList<>();
    private final List<ObjectRef> pages = new ArrayList<>();
    private ObjectStore store;
    private List<BackupExtent> paged;
    private long objects;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        store = new DirectoryStore(directory);
        BackupExtentWriter writer = new BackupExtentWriter(
                content -> {
                    pages.add(put("page", content));
                    return pages.get(pages.size() - 1);
                },
                new BackupExtentWriter.Limits(2, 2),
                List.of());
        for (int i = 0; i < 12; i++) {
            data.add(BackupExtent.ofRecords(put("records", ByteBuffer.allocate(1)), 10L * i, 10L * i + 10, 1, 0));
            writer.add(data.get(i));
        }
        paged = writer.finish();
    }

    @Test
    void shouldOfferTheObjectsBetweenTheLogStartAndTheStableOffset() throws IOException {
        assertThat(usable(base(1, 120), 0)).isEqualTo(data);
        assertThat(usable(base(1, 120), 9)).isEqualTo(data);
        assertThat(usable(base(1, 70), 10)).isEqualTo(data.subList(1, 7));
        assertThat(usable(base(1, 70), 70)).isEmpty();
    }

    @Test
    void shouldEndBeforeALostObjectOrACorruptPage() throws IOException {
        store.delete(data.get(5).object().name());
        assertThat(usable(base(1, 120), 0)).isEqualTo(data.subList(0, 5));

        ObjectRef ofThirdAndFourth = pages.get(1);
        store.put(ofThirdAndFourth.name(), ByteBuffer.allocate(ofThirdAndFourth.bytes()));
        assertThat(usable(base(1, 120), 0)).isEqualTo(data.subList(0, 2));
    }

    @Test
    void shouldResumeOnlyProgressThatBuildsOnTheSameRestorePointOrOnNone() throws IOException {
        saveProgress(base(1, 30));
        assertThat(usable(base(1, 30), 0)).isEqualTo(data);
        assertThat(usable(base(2, 30), 0)).isEqualTo(data.subList(0, 3));
        assertThat(usable(Optional.empty(), 0)).as("a full copy").isEmpty();

        saveProgress(Optional.empty());
        assertThat(usable(Optional.empty(), 0)).isEqualTo(data);
        assertThat(usable(base(1, 30), 0)).isEqualTo(data);
    }

    @Test
    void shouldTellTheCopyOfAnAttemptFromThatOfThePreviousRestorePoint() throws IOException {
        assertThat(CopiedRecords.load(store, 2, base(1, 30)).isFromAttempt(GROUP))
                .isFalse();
        saveProgress(base(1, 30));
        assertThat(CopiedRecords.load(store, 2, base(1, 30)).isFromAttempt(GROUP))
                .isTrue();
    }

    private void saveProgress(Optional<Manifest> base) throws IOException {
        CopiedRecords copied = CopiedRecords.load(store, 2, base);
        copied.extend(GROUP, new CopiedRecords.Copy(paged, 120));
        copied.save();
    }

    private List<BackupExtent> usable(Optional<Manifest> base, long startOffset) throws IOException {
        CopiedRecords copied = CopiedRecords.load(store, 2, base);
        copied.limitTo(StoredObjects.check(store, copied.extents()));
        List<BackupExtent> usable = new ArrayList<>();
        BackupExtentCursor cursor = new BackupExtentCursor(ObjectReader.of(store), copied.usable(GROUP, startOffset));
        for (BackupExtent extent = cursor.nextData(); extent != null; extent = cursor.nextData()) {
            usable.add(extent);
        }
        return usable;
    }

    private Optional<Manifest> base(long timeMs, long stableOffset) {
        Manifest.Partition partition =
                new Manifest.Partition(0, 0, 120, 0, new Manifest.Source(GROUP, 1, 1, stableOffset), paged, List.of());
        return Optional.of(new Manifest(
                1, timeMs, "c", 3, List.of(), List.of(), List.of(new Manifest.Topic("t", "id", List.of(partition)))));
    }

    private ObjectRef put(String kind, ByteBuffer content) throws IOException {
        ObjectRef object = ObjectRef.of(BackupLayout.data(1, "a", objects++, kind), content);
        store.put(object.name(), content);
        return object;
    }
}
