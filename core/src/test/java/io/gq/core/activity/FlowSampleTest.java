package io.gq.core.activity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FlowSampleTest {

    private static final QueueWork EARLIER = new QueueWork(10, 100, 5_000, 90, 900);

    @Test
    void shouldAddTheWorkOfTheBrokersThatReportIt() {
        FlowSample one = new FlowSample(10_000, 1, 2, 3, 1, 3, EARLIER);

        FlowSample sum = one.plus(one).plus(new FlowSample(10_000, 1, 2, 3, 1, 3));

        assertThat(sum.at(20_000))
                .isEqualTo(new FlowSample(20_000, 3, 6, 9, 3, 3, new QueueWork(20, 200, 10_000, 180, 1_800)));
        assertThat(sum.complete()).isTrue();
        assertThat(one.complete()).isFalse();
    }

    @Test
    void shouldTurnSumsIntoRates() {
        assertThat(new QueueWork(30, 110, 6_000, 140, 1_900).perSecondSince(EARLIER, 10))
                .isEqualTo(new QueueWork(2, 1, 100, 5, 100));
    }

    @Test
    void shouldOmitTheTimesAfterANewTermHasResetThem() {
        assertThat(new QueueWork(30, 200, 40, 190, 2_000).perSecondSince(EARLIER, 10))
                .isEqualTo(new QueueWork(2, 0, 0, 0, 0));
    }
}
