package io.gq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseTimesTest {

    private final ResponseTimes times = new ResponseTimes(2_000);

    @ParameterizedTest
    @CsvSource({"10, 2000", "500, 2000", "1400, 5600", "60000, 16000"})
    void shouldLengthenTheTimeoutOnlyAfterASlowAcknowledgement(long latency, long timeout) {
        times.acknowledged(-latency, 0);

        assertThat(times.timeoutNanos(0)).isEqualTo(timeout);
    }

    @Test
    void shouldRememberASlowAcknowledgementForTheLongestTimeout() {
        times.acknowledged(0, 1_000);
        times.acknowledged(1_990, 2_000);

        assertThat(times.timeoutNanos(17_000)).isEqualTo(4_000);
        assertThat(times.timeoutNanos(17_001)).isEqualTo(2_000);

        times.acknowledged(20_000, 20_600);
        assertThat(times.timeoutNanos(20_600)).isEqualTo(2_400);
    }
}
