package io.gq.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a verifier concludes about the objects that a point shares with the one before it. */
class BackupVerifierTest {

    private ObjectStore store;
    private SampleBackup backup;
    private BackupVerifier verifier;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new DirectoryStore(directory);
        backup = new SampleBackup(store);
        verifier = new BackupVerifier(store);
    }

    private List<String> problems(Manifest manifest) throws IOException {
        List<String> objects = new ArrayList<>();
        AtomicLong checked = new AtomicLong();
        boolean ok = verifier.verify(manifest, checked::set, problem -> objects.add(problem.object()));
        assertThat(ok).isEqualTo(objects.isEmpty());
        assertThat(checked).hasValue(manifest.bytes());
        return objects;
    }

    private String first(Manifest manifest, String kind) throws IOException {
        return backup.objects(manifest).stream()
                .filter(name -> name.endsWith(kind))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldReadOnlyTheNewObjectsOfTheNextPoint() throws IOException {
        Manifest third = backup.add(3);
        assertThat(problems(third)).isEmpty();
        Manifest fourth = backup.add(1);
        List<String> added = new ArrayList<>(backup.objects(fourth));
        added.removeIf(name -> !name.startsWith("data/0000000004/") || !name.endsWith(".records"));
        store.delete(first(third, ".records"));
        store.delete(added.get(0));

        assertThat(problems(fourth)).isEqualTo(added);
    }

    @Test
    void shouldReportASharedProblemForEveryPointThatHasIt() throws IOException {
        String lost = first(backup.add(1), ".records");
        List<Manifest> points = new ArrayList<>();
        for (int i = 2; i <= 5; i++) {
            points.add(backup.add(1));
        }
        Manifest expired = backup.add(1);
        store.delete(lost);

        for (Manifest point : points) {
            assertThat(problems(point)).containsExactly(lost);
        }
        assertThat(problems(expired)).isEmpty();
    }

    @Test
    void shouldNotTakeTheContentOfAnUnreadablePageForVerified() throws IOException {
        Manifest manifest = backup.add(3);
        String records = first(manifest, ".records");
        String page = first(manifest, ".page");
        byte[] content = store.get(page).orElseThrow();
        store.delete(page);
        store.delete(records);
        assertThat(problems(manifest)).containsExactly(page);

        store.put(page, ByteBuffer.wrap(content));

        assertThat(problems(manifest)).containsExactly(records);
    }

    @Test
    void shouldReportMoreProblemsThanItRemembers() throws IOException {
        int count = BackupVerifier.PROBLEMS_REMEMBERED_MAX + 5;
        List<BackupExtent> missing = IntStream.range(0, count)
                .mapToObj(i -> BackupExtent.ofRecords(
                        new ObjectRef(BackupLayout.data(1, "b", i, "records"), 1, 0), i, i + 1, 1, 0))
                .toList();
        Manifest.Partition partition = new Manifest.Partition(0, 0, count, 0, SampleBackup.SOURCE, missing, List.of());
        Manifest manifest = new Manifest(
                2,
                0,
                "",
                3,
                backup.add(1).metadata(),
                List.of(),
                List.of(new Manifest.Topic("logs", "", List.of(partition))));

        assertThat(problems(manifest)).hasSize(count);
        assertThat(problems(manifest)).hasSize(count);
    }
}
