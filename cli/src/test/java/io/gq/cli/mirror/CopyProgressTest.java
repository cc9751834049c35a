package io.gq.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.source.SourceCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CopyProgressTest {

    private final CopyProgress progress = new CopyProgress(new SourceCluster.Offsets(40, 100, 100), second(0));

    @Test
    void shouldCountLagFromTheSourcesLogStart() {
        assertThat(progress.lag()).isEqualTo(60);
        assertThat(progress.caughtUpOnce()).isFalse();
    }

    @Test
    void shouldReportASmallTimeLagWhileItNeverQuiteCatchesUp() {
        for (int now = 1; now <= 100; now++) {
            progress.copied(100 + 10 * (now - 1));
            progress.sourceEndsAt(100 + 10 * now, second(now));
        }

        assertThat(progress.lag()).isEqualTo(10);
        assertThat(progress.lagSeconds(second(100))).isEqualTo(1);
    }

    @Test
    void shouldReportAGrowingTimeLagWhileTheSourceIsUnreachable() {
        progress.copied(100);
        progress.sourceEndsAt(100, second(5));
        assertThat(progress.lag()).isZero();
        assertThat(progress.lagSeconds(second(65))).isEqualTo(60);

        progress.sourceEndsAt(200, second(65));
        progress.copied(200);

        assertThat(progress.lagSeconds(second(65))).isZero();
        assertThat(progress.takeLongestLag()).hasSeconds(60);
        assertThat(progress.takeLongestLag()).isZero();
    }

    private static long second(int second) {
        return Duration.ofSeconds(second).toNanos();
    }
}
