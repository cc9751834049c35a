package io.gq.cli.store.extent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InventoryTest {

    private static final int OBJECT_BYTES = 3;

    private static ObjectRef object(int number) {
        return new ObjectRef(BackupLayout.data(1, "b", number, "records"), OBJECT_BYTES, number);
    }

    /** The larger number needs temporary files. */
    @ParameterizedTest
    @ValueSource(ints = {10, 60_000})
    void shouldFindTheMissingAndTheUnneededObjects(int count, @TempDir Path directory) throws IOException {
        ObjectStore store = new DirectoryStore(directory);
        List<String> foreign = List.of("data/0", object(count).name(), "data/notes.txt");
        for (String name : foreign) {
            store.put(name, ByteBuffer.allocate(1));
        }
        store.put(object(1).name(), ByteBuffer.allocate(OBJECT_BYTES));
        store.put(object(2).name(), ByteBuffer.allocate(OBJECT_BYTES - 1));
        BackupExtentWriter writer = new BackupExtentWriter(
                content -> {
                    ObjectRef page =
                            ObjectRef.of(BackupLayout.data(1, "a", content.hashCode() & 0xffffffffL, "page"), content);
                    store.put(page.name(), content);
                    return page;
                },
                BackupExtentWriter.Limits.DEFAULT,
                List.of());
        List<Inventory.Need> expected = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writer.add(BackupExtent.ofRecords(object(i), i, i + 1, 1, 0));
            if (i != 1) {
                expected.add(new Inventory.Need(object(i), count == 10 ? i : 0, i));
            }
        }
        List<BackupExtent> roots = writer.finish();

        List<Inventory.Need> missing = new ArrayList<>();
        try (Inventory inventory = new Inventory(store)) {
            inventory.need(List.of(), roots);
            inventory.forEachMissing(missing::add);
        }
        List<String> unneeded = new ArrayList<>();
        try (Inventory inventory = new Inventory(store)) {
            inventory.need(List.of(object(1)), roots);
            inventory.forEachUnneeded(object -> unneeded.add(object.name()));
        }

        missing.sort(Comparator.comparingLong(Inventory.Need::firstOffset));
        assertThat(missing).isEqualTo(expected);
        assertThat(unneeded).isEqualTo(foreign);
    }
}
