package io.gq.partition.state.level2;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.partition.state.delay.DelayedBatch;
import io.gq.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DueIndexTest {

    /** As a sorted set, whatever comes in whatever order; and the leaves it is stored in hold just that. */
    @Test
    void shouldKeepWhatWasAddedInTheOrderInWhichItIsDue() {
        Seeds.check(60, seeds -> {
            DueIndex index = new DueIndex();
            TreeSet<DelayedBatch> model = new TreeSet<>();
            int span = seeds.oneIn(2) ? 50 : 100_000;
            int rising = seeds.between(0, 1);
            for (int i = 0; i < 4_000; i++) {
                DelayedBatch batch =
                        new DelayedBatch((long) rising * i * 10 + seeds.between(0, span), i, seeds.between(1, 9));
                index.add(batch);
                model.add(batch);
                if (seeds.oneIn(3)) {
                    DelayedBatch gone =
                            seeds.oneIn(2) ? model.first() : model.ceiling(new DelayedBatch(batch.dueMs() / 2, 0, 1));
                    assertThat(index.remove(gone)).isTrue();
                    model.remove(gone);
                    assertThat(index.remove(gone)).isFalse();
                }
                if (i == 2_000) {
                    List<DelayedBatch> before = List.copyOf(model);
                    assertThat(contents(index.frozen())).isEqualTo(before);
                }
            }

            assertThat(index.from(new DelayedBatch(0, 0, 1), Integer.MAX_VALUE)).isEqualTo(List.copyOf(model));
            assertThat(index.size()).isEqualTo(model.size());
            assertThat(index.records())
                    .isEqualTo(model.stream().mapToLong(DelayedBatch::records).sum());
            assertThat(index.firstOffset())
                    .isEqualTo(
                            model.stream().mapToLong(DelayedBatch::offset).min().orElse(Long.MAX_VALUE));
            DueIndex copy = new DueIndex();
            index.names().forEach(name -> copy.load(name, index.leaf(name)));
            assertThat(copy.hash()).isEqualTo(index.hash());
            assertThat(copy.from(new DelayedBatch(0, 0, 1), Integer.MAX_VALUE)).isEqualTo(List.copyOf(model));
        });
    }

    @Test
    void shouldShowWhoReadsItWhatWasThereWhenItBegan() {
        DueIndex index = new DueIndex();
        List<DelayedBatch> all = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            all.add(new DelayedBatch(i, i, 1));
            index.add(all.get(i));
        }
        List<DueLeaf> frozen = index.frozen();

        all.forEach(index::remove);
        index.add(new DelayedBatch(5, 7_000, 1));

        assertThat(contents(frozen)).isEqualTo(all);
    }

    private static List<DelayedBatch> contents(List<DueLeaf> leaves) {
        List<DelayedBatch> contents = new ArrayList<>();
        for (DueLeaf leaf : leaves) {
            for (int i = 0; i < leaf.size(); i++) {
                contents.add(leaf.get(i));
            }
        }
        return contents;
    }
}
