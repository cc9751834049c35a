package io.gq.cli.store.extent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.ObjectRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares paged lists with plain ones. */
class BackupExtentWriterTest {

    private static final BackupExtentWriter.Limits LIMITS = new BackupExtentWriter.Limits(4, 3);

    private final Map<ObjectRef, byte[]> pages = new HashMap<>();
    private final ObjectReader reader = page -> Objects.requireNonNull(pages.get(page));
    private long objects;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag("slow")
    void shouldHoldTheSameDataAsAPlainListThroughAppendsAndCutsAtBothEnds(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        List<BackupExtent> plain = new ArrayList<>();
        List<BackupExtent> paged = List.of();
        long start = 0;
        for (int point = 0; point < 100; point++) {
            List<BackupExtent> before = paged;
            long end = BackupExtent.endOf(plain, start);
            long from = random.nextInt(3) == 0 ? random.nextLong(start, (3 * start + end) / 4 + 1) : start;
            long to = random.nextInt(5) == 0 ? random.nextLong((from + end) / 2, end + 1) : end;
            Predicate<BackupExtent> kept = extent -> extent.endOffset() > from && extent.endOffset() <= to;
            start = from;
            plain.removeIf(kept.negate());
            paged = reader.splitAt(reader.splitAt(paged, from), to).stream()
                    .filter(kept)
                    .toList();

            BackupExtentWriter writer = new BackupExtentWriter(this::put, LIMITS, reader.openEnd(paged));
            for (int left = random.nextInt(random.nextBoolean() ? 3 : 80); left > 0; left--) {
                plain.add(data(BackupExtent.endOf(plain, start), 1 + random.nextInt(5)));
                writer.add(plain.get(plain.size() - 1));
            }
            paged = writer.finish();

            assertThat(all(paged).stream().filter(extent -> !extent.holdsPage()))
                    .containsExactlyElementsOf(plain);
            assertThat(BackupExtent.dataBytes(paged)).isEqualTo(BackupExtent.dataBytes(plain));
            assertThat(paged).hasSizeLessThanOrEqualTo(3).allMatch(extent -> extent.level() <= 6);
            Set<BackupExtent> earlier = new HashSet<>(all(before));
            BackupExtentCursor cursor = new BackupExtentCursor(reader, before);
            for (BackupExtent extent : all(paged)) {
                assertThat(cursor.seek(extent)).as("%s", extent).isEqualTo(earlier.contains(extent));
            }
        }
    }

    @Test
    void shouldHoldAndRewriteOnlyAFewPagesOfALongList() throws IOException {
        BackupExtentWriter writer = new BackupExtentWriter(this::put, LIMITS, List.of());
        for (int offset = 0; offset < 5_000; offset++) {
            writer.add(data(offset, 1));
            assertThat(writer.extents()).hasSizeLessThanOrEqualTo(7 * 3);
        }
        List<BackupExtent> paged = writer.finish();

        for (int offset = 5_000; offset < 5_300; offset++) {
            int before = pages.size();
            writer = new BackupExtentWriter(this::put, LIMITS, reader.openEnd(paged));
            writer.add(data(offset, 1));
            paged = writer.finish();
            assertThat(pages.size() - before).as("two for each level at most").isLessThanOrEqualTo(12);
        }
        assertThat(all(paged).stream().filter(BackupExtent::holdsPage))
                .as("full pages")
                .hasSizeLessThan(5_300 / 3 + 7);
    }

    private List<BackupExtent> all(List<BackupExtent> extents) throws IOException {
        List<BackupExtent> all = new ArrayList<>();
        BackupExtentCursor cursor = new BackupExtentCursor(reader, extents);
        for (BackupExtent extent = cursor.next(); extent != null; extent = cursor.next()) {
            all.add(extent);
            if (extent.holdsPage()) {
                cursor.enter(extent);
            }
        }
        return all;
    }

    private BackupExtent data(long firstOffset, int offsets) {
        ObjectRef object = new ObjectRef(BackupLayout.data(1, "a", objects++, "records"), 100 * offsets, 0);
        return BackupExtent.ofRecords(object, firstOffset, firstOffset + offsets, 1, 2);
    }

    private ObjectRef put(ByteBuffer content) {
        ObjectRef page = ObjectRef.of(BackupLayout.data(1, "a", objects++, "page"), content);
        byte[] bytes = new byte[content.remaining()];
        content.get(bytes);
        pages.put(page, bytes);
        return page;
    }
}
