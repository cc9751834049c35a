package io.gq.partition.machine;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.Entry;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.DamagedLogException;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.log.LogConfig;
import io.gq.partition.log.LogScrub;
import io.gq.partition.log.LogVerdict;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CompactionTest {

    private final CompactedPartition log = new CompactedPartition();

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheLatestRecordOfEachKeyAtItsOffset(Compression compression) throws IOException {
        String padding = "x".repeat(200);
        log.appender
                .append(KeyedLog.batch(compression, List.of("a=" + padding, "b=" + padding, "c=" + padding)))
                .join();
        log.append("a=2");
        log.append("c=2", "a=3");

        log.compact();

        assertThat(log.records()).containsExactly(entry(1L, "b=" + padding), entry(4L, "c=2"), entry(5L, "a=3"));
        assertThat(RecordBatch.at(log.machine().read(0, 1).batches(), 0).compression())
                .isEqualTo(compression);
        assertThat(log.machine().verify(0, 6).damage()).isEmpty();
        assertThat(log.machine().offsetForTimestamp(0).orElseThrow().offset()).isEqualTo(1);
    }

    @Test
    void shouldShrinkALogOfOneHotKeyToOneSegment() throws IOException {
        for (int i = 0; i < 300; i++) {
            log.append("hot=" + i);
        }

        log.compact();

        assertThat(log.records()).containsExactly(entry(299L, "hot=299"));
        assertThat(log.machine().bytes()).isLessThan(log.group.config.log().segmentBytes() * 3);
        log.append("hot=300");
        log.compact();
        assertThat(log.segmentFiles()).isEqualTo(1);
    }

    @Test
    void shouldLeaveRecordsAboveTheLoggedOffsetAlone() throws IOException {
        log.append("a=1", "a=2", "b=1", "a=3");
        log.append("b=2");

        log.release(3);
        log.clean();

        assertThat(log.records().values()).containsExactly("a=2", "b=1", "a=3", "b=2");
    }

    @Test
    void shouldKeepRecordsWithoutKeyAndBatchesThatCannotBeDecoded() throws IOException {
        log.append("=1", "=2", "a=1");
        ByteBuffer broken = KeyedLog.batch(Compression.NONE, List.of("a=2", "b=2"));
        broken.put(broken.limit() - 1, (byte) 100); // the last record's header count
        RecordBatches.stampProducer(broken, -1, (short) -1, -1);
        log.appender.append(broken).join();
        long bytes = log.machine().bytes();

        log.compact();

        assertThat(log.machine().cleaning().cleanedTo()).isEqualTo(5);
        assertThat(log.machine().bytes()).isEqualTo(bytes);
    }

    @Test
    void shouldTakeSeveralPassesWhenTheKeysExceedTheMap() throws IOException {
        for (int i = 0; i < 100; i++) {
            log.append("k" + i + "=old", "k" + (i + 100) + "=old");
        }
        for (int i = 0; i < 100; i++) {
            log.append("k" + (199 - i) + "=new", "k" + i + "=new");
        }
        Map<String, String> table = log.table();
        log.limits = new LogCleaner.Limits(20 * 24, 1 << 20);

        log.compact();

        assertThat(log.passes).isGreaterThan(10);
        assertThat(log.records()).hasSize(200);
        assertThat(log.table()).isEqualTo(table);
    }

    @Test
    void shouldKeepATombstoneForItsRetentionAfterTheValueWasRemovedHere() throws IOException {
        log.append("a=1", "b=1", "a");
        log.release(3);
        log.clock.advance(CompactedPartition.RETENTION.multipliedBy(5)); // this replica's cleaner is far behind

        log.clean();
        log.clock.advance(CompactedPartition.RETENTION.minusMillis(1));
        log.crash();
        log.purge();
        log.clean();
        assertThat(log.records().values()).containsExactly("b=1", "a");

        log.clock.advance(Duration.ofMillis(1));
        log.clean();
        assertThat(log.records().values()).containsExactly("b=1");
    }

    @Test
    void shouldNotCountTheTimeThatTheClockSkipped() throws IOException {
        log.append("a=1", "a");
        log.compact();

        log.machine().cleaner().clockSetForward(CompactedPartition.RETENTION.toMillis());
        log.expireTombstones();
        assertThat(log.records().values()).containsExactly("a");

        log.expireTombstones();
        assertThat(log.records()).isEmpty();
    }

    @Test
    void shouldNotRemoveANewerTombstoneTogetherWithAnOlderOne() throws IOException {
        log.append("a=1", "a");
        log.compact();
        log.clock.advance(CompactedPartition.RETENTION.dividedBy(2));
        log.append("b=1", "b");
        log.compact();

        log.expireTombstones();
        assertThat(log.records().values()).containsExactly("b");

        log.expireTombstones();
        assertThat(log.records()).isEmpty();
        int passes = log.passes;
        log.expireTombstones();
        assertThat(log.passes).as("a log without tombstones is not rewritten").isEqualTo(passes);
    }

    @Test
    void shouldRemoveExpiredTombstonesWhileANewerCompactionWaitsForThePurge() throws IOException {
        log.append("a=1", "a");
        log.compact();
        log.append("b=1", "b=2");
        log.proposer().compactTo(4).join();
        log.clock.advance(CompactedPartition.RETENTION);

        assertThat(log.clean()).isEqualTo(LogCleaner.Status.NEEDS_PURGE);
        assertThat(log.records().values()).containsExactly("b=1", "b=2");
    }

    @Test
    void shouldKeepTombstonesWhenTheirRetentionIsUnlimited() throws IOException {
        log.policy(new CompactionPolicy(OptionalLong.empty(), 0, Long.MAX_VALUE, 0.5));
        log.append("a=1", "a");
        log.compact();

        log.expireTombstones();

        assertThat(log.records().values()).containsExactly("a");
    }

    @Test
    void shouldChangeNoEntryThatRaftMayStillSend() throws IOException {
        log.append("a=1");
        log.append("a=2");
        log.proposer().compactTo(2).join();
        log.append("a=3");
        Entry kept = log.group.log.get(3);
        ByteBuffer payload = log.machine().payloads().read(1, kept.index()).join();
        log.machine().checkpoint();
        log.machine().payloads().purged(1);

        assertThat(log.clean()).isEqualTo(LogCleaner.Status.NEEDS_PURGE);
        assertThat(log.records()).hasSize(3);

        log.machine().payloads().purged(2);
        assertThat(log.clean()).isEqualTo(LogCleaner.Status.IDLE);
        assertThat(log.records().values()).containsExactly("a=2", "a=3");
        assertThat(log.machine().payloads().read(1, kept.index()).join()).isEqualTo(payload);
    }

    @Test
    void shouldRecognizeTheRetryOfABatchThatWasCompactedAway() throws IOException {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of("a=1"));
        RecordBatches.stampProducer(batch, 7, (short) 0, 0);
        log.appender.append(batch.duplicate()).join();
        log.append("a=2");
        log.compact();
        log.crash();

        assertThat(log.appender.append(batch).join().duplicate()).isTrue();
        assertThat(log.records().values()).containsExactly("a=2");
    }

    @Test
    void shouldReportCorruptInputInsteadOfGivingItANewChecksum() throws IOException {
        log.append("a=1", "b=1");
        log.append("a=2");
        log.release(3);
        log.group.files.flipBit(DirectGroup.DIRECTORY.resolve("00000000000000000000.1.log"), 70, 1);

        assertThatThrownBy(log::clean).isInstanceOf(DamagedLogException.class);

        assertThat(log.group.troubles).isNotEmpty().allMatch(trouble -> trouble.startsWith("damaged"));
        assertThat(log.machine().cleaning().cleanedTo()).isZero();
    }

    @Test
    void shouldKeepServingAndRetryWhenTheDiskIsFull() throws IOException {
        log.fill(30);
        log.append("filler0=new");
        log.release(31);
        int files = log.segmentFiles();
        log.group.files.limitBytes(log.group.files.usedBytes() + 100);

        assertThatThrownBy(log::clean).hasMessageContaining("No space left");
        assertThat(log.segmentFiles()).isEqualTo(files);
        assertThat(log.group.troubles).isEmpty();

        log.group.files.limitBytes(Long.MAX_VALUE);
        log.clean();
        assertThat(log.records()).hasSize(30);
    }

    @Test
    void shouldContinueWhenRetentionDeletesSegmentsDuringAPass() throws IOException {
        log.fill(40);
        log.append("a=1", "a=2");
        log.release(42);
        for (int i = 0; i < 50; i++) {
            log.step();
        }

        new RetentionProposer(new LeaderContext(log.machine(), log.group, log.clock), 0)
                .trimTo(39)
                .join();
        log.purge();
        log.clean();
        log.clean();

        assertThat(log.records().values()).containsExactly("filler39=x", "a=2");
        assertThat(log.segmentFiles()).isEqualTo(log.machine().segments().size());
    }

    @Test
    void shouldFindNoDamageWhenAScrubIsOvertakenByTheCleaner() throws IOException {
        for (int i = 0; i < 60; i++) {
            log.append("k" + i % 7 + "=" + i);
        }
        log.release(60);

        try (LogScrub scrub = log.machine().scrub()) {
            assertThat(scrub.step(1).damage()).isNull();
            log.clean();
            for (LogScrub.Step step = scrub.step(1); !step.atEnd(); step = scrub.step(1)) {
                assertThat(step.damage()).isNull();
            }
        }
    }

    @Test
    void shouldGiveEveryReadTheLatestValuesWhileSegmentsAreSwapped() throws Exception {
        log.fill(60);
        Map<Long, String> stable = Map.copyOf(log.records());
        AtomicBoolean done = new AtomicBoolean();
        CountDownLatch reading = new CountDownLatch(1);
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            reading.countDown();
            while (!done.get()) {
                assertThat(log.records()).containsAllEntriesOf(stable);
            }
        });
        reading.await();

        try {
            for (int i = 0; i < 100; i++) {
                log.append("hot=" + i);
                log.compact();
            }
        } finally {
            done.set(true);
        }

        reader.join();
    }

    @Test
    void shouldGiveReplicasWithOtherSegmentsAndPassesTheSameDigest() throws IOException {
        CompactedPartition other = new CompactedPartition();
        other.machine()
                .reconfigure(new ConfigBuilder(other.group.config)
                        .log(new LogConfig(1 << 20, 60_000, 0, 0, true))
                        .build());
        for (int i = 0; i < 80; i++) {
            String record = "k" + i % 11 + (i % 5 == 0 ? "" : "=" + i);
            log.append(record, "j" + i % 3 + "=" + i);
            other.append(record, "j" + i % 3 + "=" + i);
            if (i % 20 == 0) {
                log.compact();
            }
        }
        log.release(151);
        log.clean();
        log.expireTombstones();
        other.release(151);
        assertThat(other.machine().verify(0, 160).cleaning()).isTrue();
        assertThat(other.machine().verify(151, 160).digest())
                .isEqualTo(log.machine().verify(151, 160).digest());
        assertThat(other.machine().digest()).isNotEqualTo(log.machine().digest());

        other.clean();

        LogVerdict verdict = other.machine().verify(0, 160);
        assertThat(verdict.cleaning()).isFalse();
        assertThat(verdict.digest()).isEqualTo(log.machine().verify(0, 160).digest());
        assertThat(other.machine().digest()).isEqualTo(log.machine().digest());
    }

    @Test
    void shouldGiveAReplicaWithAnotherCompactedValueAnotherDigest() throws IOException {
        CompactedPartition other = new CompactedPartition();
        log.append("a=1", "a=2");
        other.append("a=1", "a=3");

        log.compact();
        other.compact();

        assertThat(other.machine().verify(0, 2).digest())
                .isNotEqualTo(log.machine().verify(0, 2).digest());
    }

    @Test
    void shouldEncodeTheCommandAsReleased() throws Exception {
        PartitionCommand.Compact command = new PartitionCommand.Compact(1, 2);

        assertThat(HexFormat.of().formatHex(CommandCodec.encode(command).array()))
                .isEqualTo("010f" + "0000000000000001" + "0000000000000002");
        assertThat(CommandCodec.decode(CommandCodec.encodePadded(command, 100))).isEqualTo(command);
    }
}
