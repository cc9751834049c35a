package io.gq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PerfToolsTest {

    private static final String PRODUCED = """
            900 records sent, 180.0 records/sec (0.18 MB/sec), 9.1 ms avg latency, 20.0 ms max latency.
            1000 records sent, 195.3 records/sec (0.19 MB/sec), 9.00 ms avg latency, 20.00 ms max latency, \
            8 ms 50th, 15 ms 95th, 19 ms 99th, 20 ms 99.9th.""";
    private static final String CONSUMED =
            "2026-01-31 12:00:00:000, 2026-01-31 12:00:04:000, 0.9766, 0.2441, 1000, 250.0000, 3500, 500, 1.9531, 2000.0000";

    @Test
    void shouldReadTheFinalRatesWithoutTheRebalance() {
        assertThat(PerfTools.produceRate(PRODUCED, 1000)).isEqualTo(0.19);
        assertThat(PerfTools.consumeRate(CONSUMED, 1000)).isEqualTo(1.9531);
    }

    @Test
    void shouldRejectRunsThatMissedRecords() {
        assertThatThrownBy(() -> PerfTools.produceRate(PRODUCED, 1001)).hasMessageContaining("all 1001 records");
        assertThatThrownBy(() -> PerfTools.consumeRate(CONSUMED, 1001)).hasMessageContaining("all 1001 records");
    }
}
