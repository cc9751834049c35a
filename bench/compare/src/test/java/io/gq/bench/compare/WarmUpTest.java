package io.gq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpTest {

    private final List<Integer> rounds = new ArrayList<>();

    @Test
    void shouldRunNoRoundWithoutTime() {
        WarmUp.repeat(Duration.ZERO, rounds::add);

        assertThat(rounds).isEmpty();
    }

    @Test
    void shouldRunRoundsWhileThereIsTimeUnlessOneFails() {
        assertThatThrownBy(() -> WarmUp.repeat(Duration.ofHours(1), number -> {
                    rounds.add(number);
                    if (number == 3) {
                        throw new CompareFailure("failed");
                    }
                }))
                .isInstanceOf(CompareFailure.class);

        assertThat(rounds).containsExactly(1, 2, 3);
    }
}
