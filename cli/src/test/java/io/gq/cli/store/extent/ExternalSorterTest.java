package io.gq.cli.store.extent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalSorterTest {

    private static final class IntCodec implements ExternalSorter.Codec<Integer> {
        @Override
        public void write(Integer item, DataOutput out) throws IOException {
            out.writeInt(item);
        }

        @Override
        public Integer read(DataInput in) throws IOException {
            return in.readInt();
        }
    }

    @TempDir
    Path directory;

    private static ExternalSorter<Integer> sorter(Path directory) {
        return new ExternalSorter<>(Comparator.naturalOrder(), new IntCodec(), 2, directory);
    }

    /** With runs of two items, 64 cause the first merge, and 2,048 the first merge of merged runs. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 63, 64, 65, 2048, 2049, 4500})
    void shouldSortAnyNumberOfItemsWithoutVisibleFiles(int count) throws IOException {
        List<Integer> items =
                new SplittableRandom(count).ints(count, 0, 1000).boxed().toList();
        List<Integer> sorted = new ArrayList<>();

        try (ExternalSorter<Integer> sorter = sorter(directory)) {
            for (int item : items) {
                sorter.add(item);
            }
            assertThat(directory).isEmptyDirectory();
            sorter.forEach(sorted::add);
        }

        assertThat(sorted).isEqualTo(items.stream().sorted().toList());
    }

    @Test
    void shouldNeedItsDirectoryOnlyForMoreItemsThanFitInMemory() throws IOException {
        Path missing = directory.resolve("missing");
        try (ExternalSorter<Integer> sorter = sorter(missing)) {
            sorter.add(1);
            sorter.add(2);

            assertThatThrownBy(() -> sorter.add(3)).hasMessageContainingAll(missing.toString(), "java.io.tmpdir");
        }
    }
}
