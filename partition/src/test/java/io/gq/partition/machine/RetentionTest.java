package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.LogConfig;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.PartitionConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a partition deletes by itself, and when. Broker 1 leads it. */
class RetentionTest {

    private static final Duration WEEK = Duration.ofDays(7);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final PartitionConfig CONFIG = new ConfigBuilder(PartitionConfig.DEFAULT)
            .retention(new RetentionPolicy(WEEK.toMillis(), -1))
            .build();

    private ClusterClocks clocks = new ClusterClocks(3);
    private DirectGroup group = group();
    private ClockAgreement agreed = clocks.agreement(1);
    private PartitionAppender appender = lead();

    private static DirectGroup group() {
        DirectGroup group = new DirectGroup();
        group.config = CONFIG;
        group.machine.reconfigure(CONFIG);
        return group;
    }

    private PartitionAppender lead() {
        group.lead();
        return new PartitionAppender(
                group.machine, group, AppenderConfig.DEFAULT, clocks.clock(1), PartitionMetrics.NONE);
    }

    private void restart() throws IOException {
        group.store.flush();
        group.restart();
        agreed = clocks.agreement(1);
        appender = lead();
    }

    private void round() {
        new RetentionProposer(new LeaderContext(group.machine, group, clocks.clock(1)), 0).run(agreed, pinned -> {});
    }

    private void pass(Duration time) {
        clocks.pass(time);
        round();
    }

    private void append(int records, long timestampMs) {
        for (int i = 0; i < records; i++) {
            appender.append(PartitionWorkload.batch(1, timestampMs, RecordBatch.NO_PRODUCER_ID, 0))
                    .join();
        }
    }

    private void append(int records) {
        append(records, clocks.trueTime().toEpochMilli());
    }

    private Appended appendIdempotent() {
        return appender.append(PartitionWorkload.batch(1, 0, 7, 0)).join();
    }

    private long logStart() {
        return group.machine.logStartOffset();
    }

    // ---- wrong clocks

    @Test
    void shouldDeleteNothingWhereTheLeadersClockIsDaysAhead() throws Exception {
        append(10);
        round();
        clocks.set(1, Duration.ofDays(8));
        round();
        pass(Duration.ofHours(1));
        restart();
        round();
        pass(Duration.ofHours(1));
        assertThat(logStart()).isZero();
        clocks.set(1, Duration.ZERO);
        pass(MINUTE);
        pass(WEEK.minusHours(3));
        assertThat(logStart()).isZero();
        pass(Duration.ofDays(1));
        assertThat(logStart()).isEqualTo(10);
    }

    @Test
    void shouldDeleteInTimeWhatALeaderStampedWithTheFuture() {
        clocks.set(1, Duration.ofDays(3650));
        append(10);
        clocks.set(1, Duration.ZERO);
        pass(Duration.ofHours(1));
        append(10);
        pass(Duration.ofHours(1));
        pass(WEEK.plusDays(1));
        assertThat(logStart()).isEqualTo(20);
    }

    @Test
    void shouldNotDeleteEarlyWhatALoneBrokerStampedWithThePast() {
        clocks = new ClusterClocks(1);
        clocks.set(1, Duration.ofDays(-3650));
        agreed = clocks.agreement(1);
        appender = lead();
        append(10);
        pass(Duration.ofHours(1));
        clocks.set(1, Duration.ZERO);
        pass(MINUTE);
        pass(Duration.ofHours(1));
        assertThat(logStart()).isZero();
        pass(WEEK.plusDays(1));
        assertThat(logStart()).isEqualTo(10);
    }

    @Test
    void shouldNotForgetAProducerWhereTheClockIsDaysAhead() {
        Appended first = appendIdempotent();
        round();
        clocks.set(1, Duration.ofDays(8));
        round();
        assertThat(appendIdempotent()).isEqualTo(new Appended(first.baseOffset(), 1, true, Appended.NO_TIME));
    }

    @Test
    void shouldNotForgetARecentProducerWithTheRecordsOfALogThatIsEmptied() {
        group.machine.reconfigure(new ConfigBuilder(CONFIG)
                .retention(new RetentionPolicy(1000, -1))
                .build());
        clocks.set(1, Duration.ofDays(-30));
        Appended first = appendIdempotent();
        clocks.set(1, Duration.ZERO);
        pass(Duration.ofMinutes(10));
        pass(Duration.ofMinutes(10));
        assertThat(logStart()).isEqualTo(1);
        assertThat(appendIdempotent()).isEqualTo(new Appended(first.baseOffset(), 1, true, Appended.NO_TIME));
        pass(Duration.ofDays(2));
        assertThat(group.machine.producers().size()).isZero();
    }

    @Test
    void shouldDeleteBySizeWhateverTheClock() {
        group.machine.reconfigure(new ConfigBuilder(CONFIG)
                .log(new LogConfig(500, 1000, 0, 0, true))
                .retention(new RetentionPolicy(-1, 1000))
                .build());
        clocks.set(1, WEEK);
        append(100);
        round();
        assertThat(logStart()).isGreaterThan(80);
    }

    @Test
    void shouldDrawOutOnlyTrimsThatLetSegmentsGo() {
        append(10);
        RetentionProposer retention =
                new RetentionProposer(new LeaderContext(group.machine, group, clocks.clock(1)), 1000);
        assertThat(retention.trimTo(5).join().reply().getLong(0)).isEqualTo(5);
        assertThat(group.log.get(10).command().remaining()).isLessThan(50);
        assertThat(retention.trimTo(10).join().reply().getLong(0)).isEqualTo(10);
        assertThat(group.log.get(11).command().remaining()).isEqualTo(1000);
    }

    // ---- whose time counts

    @Test
    void shouldKeepImportedHistoryAsLongAsWhatIsNew() {
        append(10, clocks.trueTime().minus(Duration.ofDays(2000)).toEpochMilli());
        round();
        pass(MINUTE);
        pass(WEEK.minusDays(1));
        assertThat(logStart()).isZero();
    }

    @Test
    void shouldNotStopAtARecordFromTheFuture() {
        append(1, clocks.trueTime().plus(Duration.ofDays(3650)).toEpochMilli());
        append(3);
        round();
        pass(WEEK.plusDays(1));
        assertThat(logStart()).isEqualTo(4);
    }

    @Test
    void shouldStopAtAnOpenTransaction() {
        group.machine.observe(Feature.TRANSACTIONS::level);
        append(2);
        ByteBuffer batch = PartitionWorkload.batch(1, 1_000, 7, 0);
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, 7, (short) 0, 0);
        appender.appendInTransaction(batch, "id", () -> CompletableFuture.completedFuture(1L))
                .join();
        append(2);
        round();
        pass(WEEK.plusDays(1));
        assertThat(logStart()).isEqualTo(2);
        appender.appendMarker(7, 1, true).join();
        pass(MINUTE);
        assertThat(logStart()).isEqualTo(5);
    }

    @Test
    void shouldReachTheSegmentBeingWritten() {
        for (int hour = 0; hour < 24 * 20; hour++) {
            append(1);
            pass(Duration.ofHours(1));
            assertThat(hour - logStart()).as("hours kept").isLessThan(24 * 9);
        }
        assertThat(logStart()).isLessThan(24 * 13);
        assertThat(group.machine.segments()).hasSizeBetween(8, 24);
    }

    // ---- what a replica knows of the time

    @Test
    void shouldRememberAgesWhereItRestarts() throws Exception {
        append(10);
        round();
        for (int day = 0; day < 8; day++) {
            assertThat(logStart()).as("after %d days", day).isZero();
            clocks.pass(Duration.ofDays(1));
            restart();
        }
        round();
        assertThat(logStart()).isEqualTo(10);
    }

    @Test
    void shouldGoByFilesAndRecordsWhereAnOlderVersionStoredThem() throws Exception {
        storedByFirstVersion(Duration.ZERO, Duration.ZERO);
        pass(WEEK.minusDays(1));
        assertThat(logStart()).isZero();
        restart();
        pass(Duration.ofDays(2));
        assertThat(logStart()).isEqualTo(10);
    }

    @Test
    void shouldKeepWhatAnOlderVersionStoredWhereEitherFilesOrRecordsAreNew() throws Exception {
        storedByFirstVersion(Duration.ofDays(2000), Duration.ZERO);
        pass(MINUTE);
        assertThat(logStart()).as("imported history").isZero();
        group = group();
        appender = lead();
        storedByFirstVersion(Duration.ZERO, Duration.ofDays(2000));
        pass(MINUTE);
        assertThat(logStart()).as("written by a clock that was behind").isZero();
        pass(WEEK.plusDays(1));
        assertThat(logStart()).isEqualTo(10);
    }

    @Test
    void shouldCountFromTheUpgradeWhereNothingTellsTheTime() throws Exception {
        storedByFirstVersion(Duration.ofDays(-3650), Duration.ZERO);
        round();
        pass(WEEK.minusDays(1));
        assertThat(logStart()).isZero();
        pass(Duration.ofDays(2));
        assertThat(logStart()).isEqualTo(10);
    }

    /** Ten records, the replica opened anew. The first version wrote all that this one does, but for the ages. */
    private void storedByFirstVersion(Duration recordsAge, Duration filesAge) throws IOException {
        group.files.setTimeMs(clocks.trueTime().minus(filesAge).toEpochMilli());
        append(10, clocks.trueTime().minus(recordsAge).toEpochMilli());
        group.machine.checkpoint();
        assertThat(group.store.get(group.id(), new byte[] {'a'})).isNull();
        restart();
    }

    @Test
    void shouldHandAgesToAReplicaThatIsCopied() throws Exception {
        append(10);
        round();
        clocks.pass(WEEK);
        DirectGroup copy = group();
        try (SnapshotReader snapshot = group.machine.snapshot(copy.machine.held())) {
            copy.machine.install(snapshot);
        }
        long later = clocks.trueTime().plus(Duration.ofDays(1)).toEpochMilli();
        assertThat(copy.machine.appendTimes().endOfOlder(WEEK.toMillis(), later))
                .isEqualTo(10);
    }

    /** A receiver of the first version reads the count, then so many producers, and does not look further. */
    @Test
    void shouldSendAgesWhereAnOlderReceiverDoesNotLook() throws Exception {
        append(1);
        round();
        try (SnapshotReader snapshot = group.machine.snapshot(group().machine.held())) {
            snapshot.next();
            ByteBuffer frame = snapshot.next();
            assertThat(frame).isNotNull();
            assertThat(frame.get(0)).as("version").isEqualTo((byte) 1);
            assertThat(frame.get(1)).as("kind").isEqualTo((byte) 2);
            assertThat(frame.getInt(2)).as("producers").isZero();
            assertThat(frame.get(6)).as("version of the ages").isEqualTo((byte) 1);
            assertThat(frame.getLong(7)).isEqualTo(1);
            assertThat(frame.getLong(15)).isEqualTo(clocks.trueTime().toEpochMilli());
        }
    }
}
