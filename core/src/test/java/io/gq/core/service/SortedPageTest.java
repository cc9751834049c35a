package io.gq.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class SortedPageTest {

    @Test
    void shouldEndWithTheFirstPageThatContinues() {
        assertThat(merge(9, page(true, 1, 3), page(true, 2, 5))).isEqualTo(page(true, 1, 2, 3));
    }

    @Test
    void shouldListAnItemOfTwoBrokersOnce() {
        assertThat(merge(3, page(false, 1, 3), page(false, 2, 3))).isEqualTo(page(false, 1, 2, 3));
    }

    @Test
    void shouldContinueAfterTheLimit() {
        assertThat(merge(2, page(false, 1, 2, 3), page(true))).isEqualTo(page(true, 1, 2));
    }

    private static SortedPage<Integer> merge(int limit, SortedPage<Integer> one, SortedPage<Integer> other) {
        return SortedPage.merge(List.of(one, other), Comparator.naturalOrder(), limit);
    }

    private static SortedPage<Integer> page(boolean more, Integer... items) {
        return new SortedPage<>(List.of(items), more);
    }
}
