package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.LoadedPartition.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.load.LoadProposer;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.TimestampType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LoadRecordsTest {

    private static final long FAR = 5L << 32;

    private final LoadedPartition partition = new LoadedPartition();

    @Test
    void shouldKeepOffsetsAndTimestampsAcrossGapsOfAnySize() throws IOException {
        partition.configure(new ConfigBuilder(partition.group.config)
                .timestampType(TimestampType.APPEND)
                .build());
        partition.load(0, FAR + 20, at(FAR, "a=1", "b=2"), at(FAR + 9, "c=3")).join();
        new RetentionProposer(new LeaderContext(partition.machine(), partition.group, partition.clock), 0)
                .deleteRecords(FAR)
                .join();
        partition.machine().checkpoint();
        partition.restart();

        assertThat(partition.records()).isEqualTo(Map.of(FAR, "a=1", FAR + 1, "b=2", FAR + 9, "c=3"));
        assertThat(partition.loads.progress()).isEqualTo(new LoadProposer.Progress(FAR, FAR + 20, 0, false));
        assertThat(partition.machine().offsetForTimestamp(0))
                .map(TimestampOffset::offset)
                .contains(FAR);
        assertThat(partition.machine().offsetForTimestamp(1001)).isEmpty();

        DirectGroup rebuilt = new DirectGroup();
        try (SnapshotReader snapshot = partition.machine().snapshot(rebuilt.machine.held())) {
            rebuilt.machine.install(snapshot);
        }
        assertThat(rebuilt.machine.stateDigest()).isEqualTo(partition.machine().stateDigest());
    }

    @Test
    void shouldNotConfuseLoadedBatchesWithThoseOfALocalProducerWithTheSameId() {
        partition.load(0, 1, at(0, "a=loaded")).join();
        partition.open();
        RecordBatch stored = RecordBatch.at(partition.machine().read(0, 1).batches(), 0);
        assertThat(stored.leaderEpoch()).isEqualTo(1);

        Appended aborted = partition
                .appender
                .appendInTransaction(at(0, "a=aborted"), "id", () -> CompletableFuture.completedFuture(1L))
                .join();
        partition.appender.appendMarker(100, 1, false).join();

        assertThat(aborted.baseOffset()).isEqualTo(1);
        assertThat(partition.machine().lastStableOffset()).isEqualTo(3);
        assertThat(RecordBatches.in(
                        partition.machine().readCommitted(0, 1 << 20).batches()))
                .extracting(RecordBatch::recordsCount)
                .containsExactly(1, 0, 0);
    }

    @Test
    void shouldCheckTheExpectedEndAgainstWhatIsInFlight() {
        partition.group.applyAtOnce = false;
        CompletableFuture<Void> first = partition.load(0, 1, at(0, "a=1"));
        CompletableFuture<Void> second = partition.load(1, 3, at(2, "b=2"));

        assertFails(partition.load(0, 1, at(0, "a=1")), ErrorCode.LOAD_MISMATCH);
        assertFails(partition.load(1, 3, at(2, "b=2")), ErrorCode.LOAD_MISMATCH);
        assertFails(partition.load(4, 5, at(4, "c=3")), ErrorCode.LOAD_MISMATCH);
        partition.group.applyNext();
        partition.group.applyNext();

        assertThat(CompletableFuture.allOf(first, second)).isCompleted();
        assertThat(partition.records()).isEqualTo(Map.of(0L, "a=1", 2L, "b=2"));
    }

    @Test
    void shouldGiveNoOffsetToProducersOrMarkersWhileLoading() {
        assertFails(partition.appender.append(PartitionWorkload.batch(1, 1, -1, -1)), ErrorCode.TOPIC_LOADING);
        assertFails(
                partition.appender.appendInTransaction(at(0, "a=1"), "id", CompletableFuture::new),
                ErrorCode.TOPIC_LOADING);
        assertFails(
                partition.appender.appendDeadLetter(PartitionWorkload.batch(1, 1, -1, -1), new UUID(1, 2), 3),
                ErrorCode.TOPIC_LOADING);
        assertThat(partition.appender.appendMarker(100, 1, false)).isCompleted();

        assertThat(partition.machine().logEndOffset()).isZero();
    }

    @Test
    void shouldRejectLoadsAfterCompletionEvenIfTheMetadataIsOutdated() throws IOException {
        partition.load(0, 1, at(0, "a=1")).join();
        partition.put(0, List.of(), true).join();
        partition.restart();

        assertFails(partition.load(1, 2, at(1, "b=2")), ErrorCode.TOPIC_NOT_LOADING);
        assertFails(partition.appender.append(PartitionWorkload.batch(1, 1, -1, -1)), ErrorCode.NOT_READY);
    }

    @Test
    void shouldNeverLoadIntoAnOrdinaryTopic() {
        partition.configure(
                new ConfigBuilder(partition.group.config).loading(false).build());

        assertFails(partition.load(0, 1, at(0, "a=1")), ErrorCode.TOPIC_NOT_LOADING);
        assertThatThrownBy(() -> partition.put(0, List.of(), true)).hasMessageContaining("is open");
        assertThat(partition.group.log).isEmpty();
    }

    @Test
    void shouldSplitALargeRequestIntoEntriesThatRaftTakes() {
        String record = "k=" + "x".repeat(400_000);
        partition
                .load(
                        0,
                        5,
                        LongStream.range(0, 5)
                                .mapToObj(offset -> at(offset, record))
                                .toArray(ByteBuffer[]::new))
                .join();

        assertThat(partition.group.proposed)
                .extracting(command -> ((PartitionCommand.Append) command).endOffset())
                .containsExactly(2L, 4L, 5L);
    }

    @Test
    void shouldRetainAndCompactOnlyAfterOpening() throws IOException {
        partition.configure(new ConfigBuilder(partition.group.config)
                .retention(new RetentionPolicy(RetentionPolicy.UNLIMITED, 1))
                .compaction(CompactedPartition.POLICY)
                .build());
        ByteBuffer thinned = Objects.requireNonNull(BatchThinning.retain(
                RecordBatch.at(at(FAR, "a=2", "x=1", "b=2"), 0), record -> record.offset() != FAR + 1));
        partition.load(0, 10, at(3, "a=1", "b=1", "c=" + "x".repeat(1000))).join();
        partition.load(10, FAR + 3, thinned).join();
        ClockAgreement time = new ClockAgreement(
                partition.clock, () -> 0, Set::of, node -> Optional.empty(), Duration.ofSeconds(1), Duration.ZERO);
        RetentionProposer retention =
                new RetentionProposer(new LeaderContext(partition.machine(), partition.group, partition.clock), 0);
        CompactionProposer compaction =
                new CompactionProposer(new LeaderContext(partition.machine(), partition.group, partition.clock), 0);

        assertThat(retention.run(time, offset -> {})).isEmpty();
        assertThat(compaction.run(OptionalLong.empty(), offset -> {})).isEmpty();

        partition.open();
        assertThat(compaction.run(OptionalLong.empty(), offset -> {})).isPresent();
        new CompactedPartition(partition.group, partition.clock).compact();
        assertThat(partition.records()).containsOnlyKeys(5L, FAR, FAR + 2);
    }
}
