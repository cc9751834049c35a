package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.time.ClockAgreement;
import io.gq.testing.MemoryStateStore;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AppendTimesTest {

    private static final long DAY = Duration.ofDays(1).toMillis();

    private final AppendTimes times = new AppendTimes(PartitionWorkload.GROUP, new MemoryStateStore());

    @Test
    void shouldKnowNothingBeforeItLooked() {
        assertThat(times.endOfOlder(0, Long.MAX_VALUE)).isZero();
        assertThat(times.encode().remaining()).isZero();
        times.note(0, 1000, 0);
        assertThat(times.encode().remaining()).isZero();
    }

    @Test
    @Tag("slow")
    void shouldKeepFewMarksHoweverLongItLooks() {
        for (int minute = 1; minute <= 60 * 24 * 60; minute++) {
            times.note(minute, minute * 60_000L, 0);
        }
        assertThat(times.encode().remaining()).isLessThan(4096);
        long nowMs = 60 * DAY;
        for (int days = 1; days < 55; days++) {
            double olderDays = (nowMs / 60_000.0 - times.endOfOlder(days * DAY, nowMs)) / (24 * 60);
            assertThat(olderDays).isBetween((double) days, days * 1.07 + 0.01);
        }
    }

    @Test
    void shouldTakeNothingFromWhatItDoesNotUnderstand() {
        times.learn(ByteBuffer.wrap(new byte[] {2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1}));
        times.learn(ByteBuffer.allocate(17).put((byte) 1).putLong(5).putLong(-1).flip());
        times.learn(ByteBuffer.allocate(17)
                .put((byte) 1)
                .putLong(5)
                .putLong(Long.MAX_VALUE)
                .flip());
        times.learn(ByteBuffer.allocate(9).put((byte) 1).putLong(5).flip());
        assertThat(times.endOfOlder(0, Long.MAX_VALUE)).isZero();
    }

    @Test
    void shouldNotTakeWhatIsNewForWhatWasLost() {
        MemoryStateStore store = new MemoryStateStore();
        AppendTimes before = new AppendTimes(PartitionWorkload.GROUP, store);
        before.note(10, 1000, 0);
        before.note(20, 2000, 0);
        for (int run = 0; run < 2; run++) {
            AppendTimes after = new AppendTimes(PartitionWorkload.GROUP, store);
            after.load();
            assertThat(after.opened(run == 0 ? 15 : 30)).isTrue();
            assertThat(after.endOfOlder(0, DAY)).isEqualTo(10);
        }
    }

    /**
     * Three replicas look at one log for months, while their clocks are set back and forth, one of them wrong at a time, their processes
     * end, and they are copied from each other.
     */
    @Test
    void shouldNeverHoldARecordForOlderThanItIsNorForYoungForEver() {
        Seeds.check(200, seeds -> {
            ClusterClocks clocks = new ClusterClocks(3);
            List<Replica> replicas = new ArrayList<>();
            for (int node = 1; node <= 3; node++) {
                replicas.add(new Replica(clocks, node));
            }
            List<Long> appendedMs = new ArrayList<>();
            int wrong = 1;
            for (int step = 0; step < 600; step++) {
                clocks.pass(Duration.ofMinutes(seeds.between(0, seeds.oneIn(20) ? 3000 : 30)));
                int node = seeds.between(1, 3);
                switch (seeds.between(0, 9)) {
                    case 0 -> {
                        clocks.set(wrong, Duration.ZERO);
                        wrong = node;
                        clocks.set(wrong, Duration.ofHours(seeds.between(-9000, 9000)));
                    }
                    case 1 -> clocks.set(wrong, Duration.ZERO);
                    case 2 -> replicas.get(node - 1).restart(seeds);
                    case 3 ->
                        replicas.get(node - 1)
                                .times
                                .learn(seeds.pick(replicas).times.encode());
                    case 4, 5 -> appendedMs.add(clocks.trueTime().toEpochMilli());
                    default ->
                        replicas.get(node - 1)
                                .look(
                                        appendedMs,
                                        Duration.ofHours(seeds.between(1, 500)).toMillis());
                }
            }
            clocks.set(wrong, Duration.ZERO);
            for (int hour = 0; hour < 200; hour++) {
                replicas.forEach(r -> r.look(appendedMs, DAY));
                clocks.pass(Duration.ofHours(1));
            }
            for (Replica replica : replicas) {
                assertThat(replica.look(appendedMs, 7 * DAY)).isEqualTo(appendedMs.size());
            }
        });
    }

    private static final class Replica {
        final ClusterClocks clocks;
        final int node;
        MemoryStateStore store = new MemoryStateStore();
        AppendTimes times = new AppendTimes(PartitionWorkload.GROUP, store);
        ClockAgreement agreed;

        Replica(ClusterClocks clocks, int node) {
            this.clocks = clocks;
            this.node = node;
            this.agreed = clocks.agreement(node);
        }

        void restart(Seeds seeds) {
            store = store.crash(seeds.random());
            times = new AppendTimes(PartitionWorkload.GROUP, store);
            times.load();
            times.opened(Long.MAX_VALUE);
            agreed = clocks.agreement(node);
        }

        /** The end of what is held for older, each record checked; 0 while the time is not agreed. */
        long look(List<Long> appendedMs, long ageMs) {
            OptionalLong now = agreed.nowMs();
            if (now.isEmpty()) {
                return 0;
            }
            times.note(appendedMs.size(), now.getAsLong(), agreed.setForwardMs());
            long end = times.endOfOlder(ageMs, now.getAsLong());
            if (end > 0) {
                assertThat(clocks.trueTime().toEpochMilli() - appendedMs.get((int) end - 1))
                        .as("age of record %d at broker %d", end - 1, node)
                        .isGreaterThan(ageMs);
            }
            return end;
        }
    }
}
