package io.gq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.PrimitiveIterator;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class WarmingTest {
    @Test
    void shouldContinuePastOneSlowRoundAndStopAfterTwoWithoutGain() {
        PrimitiveIterator.OfDouble figures =
                DoubleStream.of(10, 20, 15, 30, 31, 29, 99).iterator();

        assertThat(Warming.untilSteady(figures::nextDouble)).isTrue();
        assertThat(figures.nextDouble()).isEqualTo(99);
    }

    @Test
    void shouldReportAFigureThatKeepsImproving() {
        PrimitiveIterator.OfDouble figures =
                DoubleStream.iterate(1, figure -> 2 * figure).iterator();

        assertThat(Warming.untilSteady(figures::nextDouble)).isFalse();
        assertThat(figures.nextDouble()).isEqualTo(Math.pow(2, Warming.ROUNDS_MAX));
    }
}
