package io.gq.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class DivergenceSearchTest {

    @Test
    void shouldEndWhereTheLogsPartAfterFewQuestions() {
        Random random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            long agreed = random.nextInt(1_000);
            long divergence = agreed + random.nextInt(1_000);
            long best = divergence + random.nextInt(1_000);
            DivergenceSearch search = new DivergenceSearch(agreed, best);
            int questions = 0;
            while (!search.isOver()) {
                questions++;
                if (search.place() <= divergence) {
                    search.accepted();
                } else {
                    search.refused(search.place() - 1);
                }
            }
            assertThat(search.place()).isEqualTo(divergence);
            assertThat(questions).isLessThanOrEqualTo(12);
        }
    }

    @Test
    void shouldAskOnceWhereOnlyTheEndIsMissing() {
        DivergenceSearch search = new DivergenceSearch(3, 500);
        assertThat(search.place()).isEqualTo(500);
        search.accepted();
        assertThat(search.isOver()).isTrue();
        assertThat(search.place()).isEqualTo(500);
    }

    @Test
    void shouldEndWhereAFollowerHasLostWhatItHad() {
        DivergenceSearch search = new DivergenceSearch(100, 500);
        search.refused(40);
        assertThat(search.isOver()).isTrue();
        assertThat(search.place()).isEqualTo(100);
    }
}
