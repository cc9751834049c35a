package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.Feature;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.time.Waits;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.table.TableMemory;
import io.gq.testing.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The row table inside a replica: memory budget, storage failures, snapshots and verification. Deduplication supplies the rows. */
class StoredTablesTest {

    private static final int BUDGET_BYTES = 32 << 10;
    private static final int ENTRY_BYTES_MAX = 600;

    private final TableMemory memory = new TableMemory(BUDGET_BYTES, () -> {});
    private final CheckpointScheduler prompt = new CheckpointScheduler(memory, Runnable::run);
    private final CheckpointScheduler starved = new CheckpointScheduler(memory, task -> {});
    private final ManualClock clock = new ManualClock();
    private int records;

    private static DirectGroup replica(CheckpointScheduler scheduler) throws IOException {
        DirectGroup group = new DirectGroup();
        group.config = new ConfigBuilder(PartitionConfig.DEFAULT)
                .deduplicationMs(60_000)
                .build();
        group.scheduler = scheduler;
        group.applyAtOnce = false;
        group.restart();
        return group;
    }

    private void append(DirectGroup group, int entries) {
        group.machine.observe(() -> Feature.STORED_TABLES.level());
        group.lead();
        try (PartitionAppender appender =
                new PartitionAppender(group.machine, group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE)) {
            for (int i = 0; i < entries; i++) {
                RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 100);
                batch.append(
                        clock.millis(), null, ByteBuffer.allocate(Integer.BYTES).putInt(0, records++), List.of());
                var appended = appender.append(batch.build());
                group.applyNext();
                assertThat(appended).isCompleted();
            }
        }
    }

    private static void assertSurvivesACrash(DirectGroup group) throws IOException {
        String before = group.machine.stateDigest();
        group.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before).contains("rows=");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepManyPartitionsWithinOneBudget(boolean backgroundStarves) throws IOException {
        List<DirectGroup> groups = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            groups.add(replica(backgroundStarves ? starved : prompt));
        }
        long changesMax = backgroundStarves ? BUDGET_BYTES / 2 + groups.size() * ENTRY_BYTES_MAX : BUDGET_BYTES / 4;
        for (int i = 0; i < 600; i++) {
            append(groups.get(i % groups.size()), 1);
            assertThat(memory.changedBytes()).isLessThanOrEqualTo(changesMax);
            assertThat(memory.cachedBytes()).isLessThanOrEqualTo(BUDGET_BYTES / 2);
        }
        for (DirectGroup group : groups) {
            assertSurvivesACrash(group);
            group.machine.close();
        }
        assertThat(memory.changedBytes() + memory.cachedBytes()).isZero();
    }

    @Test
    @Tag("slow")
    void shouldBoundTheReplayOfAllPartitionsTogether() throws IOException {
        CheckpointScheduler scheduler = new CheckpointScheduler(new TableMemory(1 << 30, () -> {}), Runnable::run);
        List<DirectGroup> groups = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            groups.add(replica(scheduler));
            append(groups.get(i), 1_000);
        }

        assertThat(groups.stream()
                        .mapToLong(group -> group.machine.applied().index()
                                - group.machine.checkpointed().index())
                        .sum())
                .isBetween(CheckpointScheduler.REPLAY_ENTRIES / 2, CheckpointScheduler.REPLAY_ENTRIES);
        assertSurvivesACrash(groups.get(0));
    }

    @Test
    void shouldNotCheckpointThousandsOfPartitionsAfterAFewEntriesEach() throws IOException {
        CheckpointScheduler scheduler = new CheckpointScheduler(new TableMemory(1 << 30, () -> {}), Runnable::run);
        List<DirectGroup> groups = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            groups.add(replica(scheduler));
        }

        groups.forEach(group -> append(group, 25));

        assertThat(groups).allMatch(group -> group.machine.checkpointed().equals(LogPosition.NONE));
    }

    @Test
    void shouldCheckpointOnRequestWithoutAnotherEntry() throws IOException {
        DirectGroup group = replica(prompt);
        append(group, 3);

        assertThat(group.machine.requestCheckpoint()).isTrue();

        assertThat(group.machine.checkpointed()).isEqualTo(group.machine.applied());
    }

    @Test
    void shouldCheckpointDuringReplay() throws IOException {
        DirectGroup group = replica(CheckpointScheduler.standalone());
        append(group, 300);
        assertThat(group.machine.checkpointed()).isEqualTo(LogPosition.NONE);

        group.scheduler = starved;
        assertSurvivesACrash(group);

        assertThat(memory.changedBytes()).isLessThan(BUDGET_BYTES / 2 + ENTRY_BYTES_MAX);
        assertSurvivesACrash(group);
    }

    @Test
    void shouldCheckpointConsistentlyWhileEntriesAreApplied() throws IOException {
        ExecutorService background = Executors.newSingleThreadExecutor();
        try {
            DirectGroup group = replica(new CheckpointScheduler(memory, background));
            for (int round = 0; round < 10; round++) {
                append(group, 100);
                assertSurvivesACrash(group);
            }
        } finally {
            background.shutdown();
        }
    }

    @Test
    void shouldStopAtTheBudgetWhileTheDiskIsFullAndRecoverAfterwards() throws IOException {
        DirectGroup group = replica(prompt);
        group.store.failFlushes(true);
        assertThatThrownBy(() -> append(group, 300)).hasMessageContaining("memory budget");
        assertThat(memory.changedBytes()).isZero();
        group.machine.close();
        assertThatThrownBy(group::open)
                .as("its checkpoint is readable but not durable")
                .hasMessageContaining("flush failed");

        group.store.failFlushes(false);
        group.open();
        group.store.loseUnflushed();

        assertThat(group.machine.highWatermark()).isEqualTo(records);
        assertThat(group.tables.rows().scan(new byte[] {'i'}, 300)).hasSize(records);
    }

    @Test
    void shouldNeitherStoreNorCopyAnEntryWhoseReadFailed() throws IOException {
        DirectGroup group = replica(prompt);
        append(group, 300);
        var unused = group.propose(
                CommandCodec.encode(new PartitionCommand.Ids(
                        clock.millis(), new IdCommand.Sweep(clock.millis() + 1, clock.millis() + 1))),
                null);
        group.store.failReads(true);
        assertThatThrownBy(group::applyNext).hasMessageContaining("read failed");
        group.store.failReads(false);

        assertThatThrownBy(group.machine::checkpoint).hasMessageContaining("has stopped");
        assertThatThrownBy(() -> group.machine.snapshot(group.machine.held())).hasMessageContaining("has stopped");
        group.restart();
        assertThat(group.machine.highWatermark()).isEqualTo(300);
        assertThat(group.tables.rows().first(new byte[] {'i'})).isNull();
    }

    @Test
    void shouldReportAFailedReadOutsideApplySoThatAnotherReplicaLeads() throws IOException {
        DirectGroup group = replica(prompt);
        append(group, 300);
        group.store.failReads(true);

        assertThatThrownBy(() -> group.tables.rows().scan(new byte[] {'i'}, 300))
                .hasMessageContaining("read failed");
        assertThat(group.troubles).containsExactly("failed: state store: read failed");
    }

    @Test
    void shouldCopyTheStateAtWhichTheSnapshotWasOpened() throws IOException {
        DirectGroup source = replica(prompt);
        DirectGroup target = replica(prompt);
        for (int copy = 0; copy < 3; copy++) {
            append(source, 50);
            for (int i = 0; i < 5; i++) { // several frames
                source.tables.rows().put(new byte[] {'~', (byte) i}, new byte[500_000 + copy]);
            }
            String expected = source.machine.stateDigest();
            try (SnapshotReader snapshot = source.machine.snapshot(target.machine.held())) {
                target.log.clear();
                target.log.addAll(source.log);
                append(source, 50);
                target.machine.install(snapshot);
            }
            target.restart();
            assertThat(target.machine.stateDigest()).isEqualTo(expected);
        }
        source.machine.snapshot(target.machine.held()).close();
        assertThat(source.store.openViews()).isZero();
    }

    @Test
    void shouldDigestTheTablesAsOfTheMarker() throws Exception {
        DirectGroup group = replica(prompt);
        append(group, 5);
        TableVerification verification = group.machine.tableVerification();
        TableVerification.Digest before = verification.digest(1, Duration.ZERO, Waits.REAL);
        for (long token : List.of(2L, 3L)) {
            verification.expect(token);
            var unused = group.propose(CommandCodec.encode(verification.marker(token)), null);
            group.applyNext();
        }
        append(group, 100);

        assertThat(verification.digest(2, Duration.ZERO, Waits.REAL))
                .isEqualTo(new TableVerification.Digest(before.index() + 1, before.sha256()));
        assertThat(verification.digest(4, Duration.ZERO, Waits.REAL).sha256()).isNotEqualTo(before.sha256());
        assertThat(group.store.openViews()).isOne();
        group.machine.close();
        assertThat(group.store.openViews()).isZero();
    }
}
