package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.machine.config.CompactionPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs such as schema registries are ready once they have read a partition's last record, which may be a tombstone. */
class CompactedLastRecordTest {

    private static final long PRODUCER = 7;

    private final CompactedPartition log = new CompactedPartition();
    private CompactionProposer proposer = log.proposer();

    @BeforeEach
    void compactWithoutADirtyRatio() {
        limitLag(Long.MAX_VALUE);
    }

    @Test
    void shouldKeepALastTombstoneUntilAnotherRecordFollows() throws IOException {
        log.append("a=1", "a=2", "b=1", "c");
        idle();
        assertThat(log.records().values()).containsExactly("a=2", "b=1", "c");

        log.append("d=1");
        idle();
        assertThat(log.records().values()).containsExactly("a=2", "b=1", "d=1");
    }

    @Test
    void shouldRemoveItWhenTheMaximumLagRequiresThat() throws IOException {
        limitLag(10_000);
        log.append("a=1", "b=1", "b");

        idle();

        assertThat(log.records().values()).containsExactly("a=1");
    }

    @Test
    void shouldKeepItBeforeACommitMarker() throws IOException {
        log.append("a=1", "a=2");
        write("b");
        end(true);

        idle();

        assertThat(log.records().values()).containsExactly("a=2", "b");
    }

    @Test
    void shouldKeepItBeforeATransactionThatIsOpenAndThenAborted() throws IOException {
        log.append("a=1", "a=2", "b");
        write("c=aborted");
        idle();
        end(false);
        idle();

        assertThat(log.records().values()).startsWith("a=2", "b");
    }

    @Test
    void shouldFindItBeforeMoreAbortedBatchesThanOneCheckReads() throws IOException {
        log.append("a=1", "a=2", "b");
        for (int i = 0; i < 2_500; i++) {
            write(i, "c=aborted");
        }
        end(false);

        idle();

        assertThat(log.machine().cleanTo()).isEqualTo(2);
    }

    @Test
    void shouldCompactAPartitionThatHasOnlyAbortedRecords() throws IOException {
        write("a=aborted");
        end(false);

        idle();

        assertThat(log.records()).isEmpty();
    }

    @Test
    void shouldSpareNewRecordsAlthoughTheKeptOneIsOld() throws IOException {
        log.append("a=1");
        write("b");
        end(true);
        idle();

        log.append("c=1", "c=2", "c=3");
        checkAfter(Duration.ofSeconds(1));
        checkAfter(Duration.ofSeconds(1));

        assertThat(log.records().values()).endsWith("c=1", "c=2", "c=3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountTheActiveSegmentsAgeFromTheRecordAfterTheKeptOne(boolean transactional) throws IOException {
        log.append("a=1");
        if (transactional) {
            write("b=1");
            end(true);
        } else {
            log.append("b=1");
        }
        idle();
        assertThat(log.machine().cleanTo()).isEqualTo(1);
        log.crash(); // the next append does not close a segment that was opened again
        proposer = log.proposer();

        log.append("c=1");
        log.append("c=2");
        log.append("c=3");
        checkAfter(Duration.ofSeconds(1));
        checkAfter(Duration.ofSeconds(1));
        assertThat(log.records().values()).endsWith("c=1", "c=2", "c=3");

        idle();
        assertThat(log.records().values()).containsExactly("a=1", "b=1", "c=2", "c=3");
    }

    @Test
    void shouldKeepAYoungLastTombstoneAlthoughAnEarlierRecordIsOverdue() throws IOException {
        limitLag(10_000);
        log.append("a=1", "a=2");
        checkAfter(Duration.ZERO);
        log.clock.advance(Duration.ofSeconds(11));
        log.append("b");

        checkAfter(Duration.ZERO);
        assertThat(log.machine().cleanTo()).isEqualTo(2);

        checkAfter(Duration.ofSeconds(11));
        assertThat(log.machine().cleanTo()).isEqualTo(3);
    }

    private void limitLag(long lagMsMax) {
        log.policy(new CompactionPolicy(OptionalLong.of(CompactedPartition.RETENTION.toMillis()), 0, lagMsMax, 0));
    }

    /** Lasts several times as long as a segment stays active and a tombstone is retained. */
    private void idle() throws IOException {
        for (int i = 0; i < 8; i++) {
            checkAfter(CompactedPartition.RETENTION);
        }
    }

    private void checkAfter(Duration pause) throws IOException {
        log.clock.advance(pause);
        log.machine().appendTimes().note(log.machine().highWatermark(), log.clock.millis(), 0);
        proposer.run(OptionalLong.of(log.clock.millis()), offset -> {});
        log.purge();
        log.clean();
    }

    private void write(String record) {
        write(0, record);
    }

    private void write(int sequence, String record) {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of(record));
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, PRODUCER, (short) 0, sequence);
        log.appender
                .appendInTransaction(batch, "id", () -> CompletableFuture.completedFuture(1L))
                .join();
    }

    private void end(boolean commit) {
        log.appender.appendMarker(PRODUCER, 1, commit).join();
    }
}
