package io.gq.partition.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.io.StorageFile;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.FileWrite;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose host makes payloads durable in a journal. */
final class JournaledLogTest {

    private static final int JOURNALED_BYTES_MAX = 200;

    private final List<FileWrite> journal = new ArrayList<>();

    @Test
    void shouldServeAndScrubJournaledPayloadsWithoutHavingTouchedTheDisk() throws Exception {
        LogHarness harness = withSegment();
        long before = harness.faulty.operations();

        append(harness, 2);
        append(harness, 3);
        harness.commit();

        assertThat(journal).hasSize(2);
        assertThat(harness.readAll(1000)).containsExactly(0L, 1L, 2L);
        assertThat(harness.faulty.operations()).isEqualTo(before);
        try (LogScrub scrub = new LogScrub(harness.log, LogScrub.Visitor.NONE)) {
            assertThat(scrub.step(1 << 20)).matches(step -> step.atEnd() && step.damage() == null);
        }
    }

    @Test
    void shouldCloseWithoutTouchingTheDiskIfTheJournalIsKept() throws Exception {
        LogHarness harness = withSegment();
        append(harness, 2);
        harness.commit();
        long before = harness.faulty.operations();

        harness.log.leaveJournaled();
        harness.log.close();

        assertThat(harness.faulty.operations()).isEqualTo(before);
        assertThatThrownBy(harness.log::syncJournaled).isInstanceOf(IOException.class);
        losePower(harness);
        assertThat(harness.readAll(1000)).containsExactly(0L, 1L);
    }

    @Test
    void shouldReopenWithoutChangingTheDisk() throws Exception {
        LogHarness harness = withSegment();
        append(harness, 2);
        harness.log.syncJournaled();
        harness.log.close();
        long before = harness.faulty.operations();

        harness.open();

        assertThat(harness.readAll(1000)).containsExactly(0L, 1L);
        assertThat(harness.faulty.operations()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldScrubEntriesWhoseRowsWereLostInACrash(boolean hadIndex) throws Exception {
        LogHarness harness = hadIndex ? withSegment() : new LogHarness();
        harness.checkpoint();
        append(harness, 2);

        losePower(harness);

        try (LogScrub scrub = new LogScrub(harness.log, LogScrub.Visitor.NONE)) {
            assertThat(scrub.step(1 << 20)).matches(step -> step.atEnd() && step.damage() == null);
        }
    }

    @Test
    void shouldKeepTheIndexOfAReopenedSegmentOnceACheckpointCoversIt() throws Exception {
        for (long seed = 0; seed < 20; seed++) {
            LogHarness harness = new LogHarness(seed);
            append(harness, 1);
            harness.log.syncJournaled(); // creates the index without syncing its name
            harness.restart();
            harness.checkpoint();

            harness.powerLoss();

            assertThat(harness.readAll(1000)).as("seed %d", seed).containsExactly(0L);
        }
    }

    @Test
    void shouldExpectToReadFromMemoryOnlyWhatWasWrittenSinceTheLastSync() throws Exception {
        LogHarness harness = withSegment();
        LogReader reader = harness.log.reader();
        append(harness, 2);
        harness.commit();
        assertThat(reader.readsFromMemory(0)).isFalse();
        assertThat(reader.readsFromMemory(1)).isTrue();

        harness.log.syncJournaled();

        assertThat(reader.readsFromMemory(1)).isFalse();
        assertThat(reader.readsFromMemory(2)).as("nothing to read").isTrue();
    }

    @Test
    void shouldNotTakeAFailedWriteForDamageWhileScrubbing() throws Exception {
        LogHarness harness = withSegment();
        append(harness, 2);
        harness.commit();
        harness.faulty.failWrite(1);

        try (LogScrub scrub = new LogScrub(harness.log, LogScrub.Visitor.NONE)) {
            assertThatThrownBy(() -> scrub.step(1 << 20)).isInstanceOf(IOException.class);
        }
        assertThat(harness.failures).isOne();
    }

    @Test
    void shouldStartSegmentsWithoutTouchingTheDisk() throws Exception {
        LogHarness harness = new LogHarness();
        long before = harness.faulty.operations();

        append(harness, 1);
        harness.log.beginSegment();
        append(harness, 2);
        harness.commit();

        assertThat(harness.readAll(1000)).containsExactly(0L, 1L);
        assertThat(harness.faulty.operations()).isEqualTo(before);
        losePower(harness);
        assertThat(harness.readAll(1000)).containsExactly(0L, 1L);
    }

    @Test
    void shouldAppendWhileAMaintenanceTaskWaits() throws Exception {
        List<Runnable> background = new ArrayList<>();
        LogHarness harness = withSegment();
        harness.flusher = new DiskFlusher(background::add);
        harness.restart();
        long before = harness.faulty.operations();

        harness.log.beginSegment();
        append(harness, 2);

        assertThat(harness.faulty.operations()).isEqualTo(before);
        background.forEach(Runnable::run);
        assertThat(harness.faulty.operations())
                .as("the sealed segment is trimmed")
                .isGreaterThan(before);
    }

    @Test
    void shouldDeleteASegmentAgainThatTheJournalHasRevived() throws Exception {
        LogHarness harness = new LogHarness();
        append(harness, 1);
        Path first = harness.directory.resolve(journal.get(0).file());
        harness.log.beginSegment();
        append(harness, 2);
        harness.commit();
        harness.log.trim(1);
        harness.checkpoint();
        harness.log.disposal().purged(harness.nextIndex);
        harness.files.syncDirectory(harness.directory);
        assertThat(harness.files.exists(first)).isFalse();

        losePower(harness);
        assertThat(harness.files.exists(first)).isTrue();
        harness.checkpoint();

        assertThat(harness.files.exists(first)).isFalse();
        assertThat(harness.log.reader().read(1, 1000).nextOffset()).isEqualTo(2);
        assertThat(harness.damages).isEmpty();
    }

    @Test
    void shouldExamineASegmentWithoutAnIndexAndWriteNothing() throws Exception {
        LogHarness harness = new LogHarness();
        append(harness, 1);
        harness.faulty.crash();
        FileWrite write = journal.get(0);
        try (StorageFile file = harness.files.open(harness.directory.resolve(write.file()))) {
            file.write(write.bytes().duplicate(), 0);
        }

        int held = new LogRecovery(harness.directory, harness.files, harness.config, harness.checkpoint)
                .held(harness.raftLog);

        assertThat(held).isOne();
        assertThat(harness.files.list(harness.directory)).containsExactly(Path.of(write.file()));
    }

    @Test
    void shouldScrubAndDateASegmentThatHasNoFilesYet() throws Exception {
        LogHarness scrubbed = new LogHarness();
        append(scrubbed, 1);
        scrubbed.commit();
        try (LogScrub scrub = new LogScrub(scrubbed.log, LogScrub.Visitor.NONE)) {
            assertThat(scrub.step(1 << 20)).matches(step -> step.atEnd() && step.damage() == null);
        }

        LogHarness dated = new LogHarness();
        append(dated, 1);
        dated.commit();
        assertThat(LastWrites.of(dated.log)).containsOnlyKeys(1L);
    }

    @Test
    void shouldSyncALargePayloadWithTheJournaledOnesBeforeIt() throws Exception {
        LogHarness harness = new LogHarness();

        append(harness, 1);
        append(harness, LongStream.range(0, 30).toArray());

        assertThat(journal).hasSize(1);
        harness.powerLoss();
        assertThat(harness.readAll(1000)).hasSize(31);
    }

    @Test
    void shouldRepeatTheJournalAndMakeItDurableWithTheNextSync() throws Exception {
        for (long seed = 0; seed < 20; seed++) {
            journal.clear();
            LogHarness harness = new LogHarness(seed);
            append(harness, 1);
            append(harness, 2);
            harness.faulty.crash();
            harness.faulty.failForce(1);

            harness.open(journal);

            assertThat(harness.readAll(1000)).containsExactly(0L, 1L);
            assertThatThrownBy(harness.log::syncJournaled, "the first sync").isInstanceOf(IOException.class);
            harness.open(journal);
            harness.log.syncJournaled();
            harness.powerLoss();
            assertThat(harness.readAll(1000)).as("seed %d", seed).containsExactly(0L, 1L);
        }
    }

    @Test
    void shouldNotFillALostSegmentWithTheJournalsLaterWrites() throws Exception {
        LogHarness harness = withSegment();
        harness.config = new LogConfig(1000, 1_000_000, 512, 0, true);
        append(harness, 2);
        harness.commit();
        harness.checkpoint();
        harness.log.close();
        harness.files.delete(harness.logFiles().get(0));

        assertThatThrownBy(() -> harness.open(journal)).isInstanceOf(DamagedReplicaException.class);
    }

    @Test
    void shouldNotReuseTheNameOfADeletedSegmentThatTheJournalStillWritesTo() throws Exception {
        LogHarness harness = new LogHarness();
        append(harness, 1);
        String deleted = journal.remove(0).file();
        harness.truncate(0);
        harness.faulty.crash();

        harness.open(List.of(new FileWrite(deleted, 10, ByteBuffer.allocate(10))));
        append(harness, 2);

        assertThat(journal).singleElement().extracting(FileWrite::file).isNotEqualTo(deleted);
    }

    @Test
    void shouldSyncJournaledPayloadsWhenItCloses() throws Exception {
        LogHarness harness = withSegment();
        append(harness, 2);

        harness.log.close();
        harness.log.syncJournaled();

        harness.powerLoss();
        assertThat(harness.readAll(1000)).containsExactly(0L, 1L);
    }

    @Test
    void shouldNeverReportJournaledPayloadsAsSyncedAfterAFailure() throws Exception {
        LogHarness harness = withSegment();
        append(harness, 2);
        harness.faulty.failForce(1);

        assertThatThrownBy(harness.log::syncJournaled).isInstanceOf(IOException.class);
        harness.log.close();

        assertThatThrownBy(harness.log::syncJournaled).isInstanceOf(IOException.class);
        assertThat(harness.failures).isOne();
        assertThat(harness.faulty.forcesAfterFailure()).isZero();
    }

    @Test
    @Tag("simulation")
    void shouldKeepEveryEntryThroughPowerLossGivenTheJournal() {
        Seeds.check(Seeds.scaled(1000), seeds -> {
            journal.clear();
            LogHarness harness = new LogHarness(seeds.seed());
            long committed = -1;
            for (int step = seeds.between(5, 80); step > 0; step--) {
                int action = seeds.between(0, 11);
                if (action < 7 || harness.raftLog.isEmpty()) {
                    append(harness, LongStream.range(0, seeds.oneIn(8) ? 20 : 2).toArray());
                } else if (action == 7 && harness.nextIndex - 1 > committed) {
                    harness.truncate(seeds.between((int) committed + 1, (int) harness.nextIndex - 1));
                } else if (action == 8) {
                    harness.log.syncJournaled();
                    journal.clear();
                } else {
                    if (action == 9) {
                        harness.commit();
                        harness.checkpoint();
                    } else if (seeds.oneIn(2)) {
                        harness.faulty.crash();
                        harness.open(journal);
                    } else {
                        losePower(harness);
                    }
                    committed = harness.nextIndex - 1;
                    long end = harness.raftLog.get(harness.raftLog.size() - 1).endOffset();
                    assertThat(harness.readAll(300))
                            .isEqualTo(LongStream.range(0, end).boxed().toList());
                }
            }
            assertThat(harness.damages).isEmpty();
        });
    }

    private static LogHarness withSegment() throws Exception {
        LogHarness harness = new LogHarness();
        harness.append(1);
        return harness;
    }

    /** As the Raft log's writer does. */
    private void append(LogHarness harness, long... timestamps) {
        ByteBuffer batch = LogHarness.batch(timestamps);
        StoredEntry entry = harness.entry(batch);
        CompletableFuture<Void> stored = harness.log.write(entry, batch);
        List<FileWrite> writes = harness.log.journal(JOURNALED_BYTES_MAX);
        if (writes == null) {
            harness.log.flush(entry.index()).join();
        } else {
            journal.addAll(writes);
        }
        assertThat(stored).isCompleted();
        harness.raftLog.add(entry);
    }

    private void losePower(LogHarness harness) throws Exception {
        harness.faulty.crash();
        for (FileWrite write : journal) {
            Path path = harness.directory.resolve(write.file());
            if (write.createsFile() || harness.files.exists(path)) {
                try (StorageFile file = harness.files.open(path)) {
                    file.write(write.bytes().duplicate(), write.position());
                    file.force();
                }
                harness.files.syncDirectory(harness.directory);
            }
        }
        journal.clear();
        harness.open();
    }
}
