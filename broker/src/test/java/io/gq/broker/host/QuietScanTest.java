package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class QuietScanTest {
    private long changes;
    private int replicas = 100_000;
    private final QuietScan scan = new QuietScan(() -> changes, () -> replicas);

    private long scansIn100Turns(boolean settled) {
        return IntStream.range(0, 100).filter(turn -> scan.isDue(settled)).count();
    }

    @Test
    void shouldSkipMostTurnsOfAQuietLargeBroker() {
        assertThat(scansIn100Turns(true)).isEqualTo(10);
    }

    @Test
    void shouldSkipNothingWithFewReplicasOrSomethingToWaitFor() {
        assertThat(scansIn100Turns(false)).isEqualTo(100);
        replicas = 100;
        assertThat(scansIn100Turns(true)).isEqualTo(100);
    }

    @Test
    void shouldScanAfterEachChange() {
        assertThat(scan.isDue(true)).isTrue();
        assertThat(scan.isDue(true)).isFalse();

        changes++;

        assertThat(scan.isDue(true)).isTrue();
    }
}
