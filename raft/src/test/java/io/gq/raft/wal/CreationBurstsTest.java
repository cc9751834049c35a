package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CreationBurstsTest {

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private int writes;
    private final CreationBursts bursts = new CreationBursts(
            () -> Duration.between(ManualClock.START, clock.instant()).toNanos(), scheduler, () -> writes++);

    private void create(int groups, Duration apart) {
        for (int i = 0; i < groups; i++) {
            scheduler.advance(apart);
            bursts.queued();
        }
    }

    @Test
    void shouldNotDelayASmallTopic() {
        create(CreationBursts.UNDELAYED, Duration.ZERO);

        assertThat(writes).isEqualTo(CreationBursts.UNDELAYED);
    }

    @Test
    void shouldDelayFirstEntriesOnlyWhileALargeTopicIsBeingCreated() {
        create(CreationBursts.UNDELAYED, Duration.ZERO);
        bursts.join();
        assertThat(writes).isEqualTo(CreationBursts.UNDELAYED + 1);

        create(1, Duration.ZERO);
        scheduler.advance(CreationBursts.DELAY.dividedBy(2));
        bursts.join();
        assertThat(writes).isEqualTo(CreationBursts.UNDELAYED + 1);

        scheduler.advance(CreationBursts.DELAY.dividedBy(2));
        bursts.join();
        assertThat(writes).isEqualTo(CreationBursts.UNDELAYED + 3);
    }

    @Test
    void shouldWriteALargeTopicInFewBlocksAndTheNextOneImmediately() {
        create(CreationBursts.UNDELAYED + 1_000, CreationBursts.DELAY.dividedBy(20));
        scheduler.advance(CreationBursts.DELAY);
        assertThat(writes).isEqualTo(CreationBursts.UNDELAYED + 50);

        create(1, Duration.ZERO);

        assertThat(writes).isEqualTo(CreationBursts.UNDELAYED + 51);
    }
}
