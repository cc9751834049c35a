package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.partition.log.LogCleaner;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CompactionCrashTest {

    @Test
    void shouldNotReviveAKeyWhenThePowerFailsBetweenTwoSwaps() throws IOException {
        Set<Boolean> valueSeen = new TreeSet<>();
        for (int steps = 0; ; steps++) {
            CompactedPartition log = new CompactedPartition();
            log.policy(new CompactionPolicy(OptionalLong.of(0), 0, Long.MAX_VALUE, 0.5));
            log.append("k=v");
            log.fill(25);
            log.append("k");
            log.release(27);
            boolean idle = false;
            for (int i = 0; i < steps; i++) {
                idle = log.step() == LogCleaner.Status.IDLE;
            }

            log.crash();

            assertThat(log.table()).as("after %d steps", steps).hasSize(25).doesNotContainKey("k");
            valueSeen.add(log.records().containsKey(0L));
            if (idle) {
                assertThat(log.records()).hasSize(25);
                break;
            }
        }
        assertThat(valueSeen).containsExactly(false, true);
    }

    @Test
    @Tag("slow")
    void shouldKeepTheTableWhenThePowerFailsInAnyFileOperationOfAPass() {
        Seeds.check(4, seeds -> {
            int operation = 1;
            while (losesPower(Seeds.of(seeds.seed()), operation)) {
                operation++;
            }
            assertThat(operation).as("file operations").isGreaterThan(30);
        });
    }

    /** Returns false if the cleaner finished before the operation. */
    private static boolean losesPower(Seeds seeds, int operation) throws IOException {
        CompactedPartition log = withExpiredTombstonesAndNewRecords(seeds);
        Map<String, String> table = log.table();
        long before = log.group.files.operations();
        log.group.files.powerOffAt(operation);
        try {
            log.clean();
        } catch (IOException e) {
            assertThat(log.group.files.operations() - before).as("%s", e).isEqualTo(operation);
        }
        boolean lost = log.group.files.operations() - before >= operation;

        log.crash();

        assertThat(log.table())
                .as("after a power loss in operation %d", operation)
                .isEqualTo(table);
        assertFinishes(log, table);
        return lost;
    }

    @Test
    void shouldKeepBothGenerationsWhileTheOutcomeOfTheCheckpointIsUnknown() {
        Seeds.check(20, seeds -> {
            CompactedPartition log = withExpiredTombstonesAndNewRecords(seeds);
            Map<String, String> table = log.table();
            log.group.store.failFlushes(true);

            assertThatThrownBy(log::clean).isInstanceOf(IOException.class);
            assertThat(log.table()).isEqualTo(table);
            log.machine().payloads().purged(log.group.log.size()); // reclaims whatever may go
            log.group.store.failFlushes(false);
            if (seeds.oneIn(2)) {
                log.group.store.flush();
            }
            log.crash();

            assertThat(log.table()).isEqualTo(table);
            assertFinishes(log, table);
        });
    }

    private static CompactedPartition withExpiredTombstonesAndNewRecords(Seeds seeds) throws IOException {
        CompactedPartition log = new CompactedPartition();
        log.limits = new LogCleaner.Limits(seeds.between(20, 60) * 24L, 1 << 20);
        appendRandomly(log, seeds);
        log.compact();
        appendRandomly(log, seeds);
        log.release(log.machine().highWatermark());
        log.clock.advance(CompactedPartition.RETENTION);
        return log;
    }

    private static void appendRandomly(CompactedPartition log, Seeds seeds) {
        for (int i = 0; i < 20; i++) {
            log.append(record(seeds), record(seeds));
        }
    }

    private static String record(Seeds seeds) {
        return "k" + seeds.between(0, 30) + (seeds.oneIn(3) ? "" : "=" + seeds.word(1, 40));
    }

    private static void assertFinishes(CompactedPartition log, Map<String, String> table) throws IOException {
        log.append("after=1");
        log.compact();
        log.expireTombstones();
        log.expireTombstones();

        assertThat(log.records()).hasSize(table.size() + 1);
        assertThat(log.table()).containsAllEntriesOf(table);
        assertThat(log.machine().verify(0, Long.MAX_VALUE).damage()).isEmpty();
        assertThat(log.segmentFiles()).isEqualTo(log.machine().segments().size());
    }
}
