package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.config.CompactionConfig;
import io.gq.core.ByteSize;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.log.CleanerMetrics;
import io.gq.partition.log.DiskFlusher;
import io.gq.partition.log.LogCheckpoint;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.log.LogConfig;
import io.gq.partition.log.LogListener;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.log.StoredEntry;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class CompactionDutyTest {

    private static final int RATE = 64 << 10;
    private static final int RECORDS = 40;
    private static final int VALUE_BYTES = 8 << 10;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Replica> replicas = new ArrayList<>();
    private long bytesPerSecond = RATE;
    private long bytes;
    private int failures;
    private boolean confirmed = true;
    private boolean tombstones;

    @Test
    void shouldKeepTheRateAndStopWhilePaused() throws Exception {
        Replica replica = new Replica();
        start();

        scheduler.advance(Duration.ofSeconds(6));
        assertThat(bytes).isBetween(3L * RATE, 6L * RATE);

        long before = bytes;
        bytesPerSecond = 0;
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(bytes).isEqualTo(before);
        assertThat(replica.cleanedTo()).isZero();

        bytesPerSecond = RATE;
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(replica.cleanedTo()).isEqualTo(RECORDS);
    }

    @Test
    void shouldCompactTheOtherReplicasWhileOneFails() throws Exception {
        Replica full = new Replica();
        Replica healthy = new Replica();
        full.files.limitBytes(full.files.usedBytes());
        start();

        scheduler.advance(Duration.ofSeconds(60));
        assertThat(healthy.cleanedTo()).isEqualTo(RECORDS);
        assertThat(full.cleanedTo()).isZero();
        assertThat(failures).isPositive();

        full.files.limitBytes(Long.MAX_VALUE);
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(full.cleanedTo()).isEqualTo(RECORDS);
    }

    @Test
    void shouldKeepTombstonesUntilTheSettingsAreConfirmed() throws Exception {
        tombstones = true;
        confirmed = false;
        Replica replica = new Replica();
        start();

        scheduler.advance(Duration.ofSeconds(60));
        assertThat(replica.cleanedTo()).isEqualTo(RECORDS);
        assertThat(replica.log.cleaning().tombstonesRemovedTo()).isZero();

        confirmed = true;
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(replica.log.cleaning().tombstonesRemovedTo()).isPositive();
    }

    private void start() {
        ClockAgreement time = new ClockAgreement(
                scheduler.clock(),
                () -> scheduler.clock().millis() * 1_000_000,
                Set::of,
                node -> Optional.empty(),
                Duration.ofSeconds(1),
                Duration.ZERO);
        CleanerMetrics metrics = new CleanerMetrics() {
            @Override
            public void read(long count) {
                bytes += count;
            }

            @Override
            public void written(long count) {
                bytes += count;
            }

            @Override
            public void passFailed() {
                failures++;
            }
        };
        new CompactionDuty(
                        () -> replicas,
                        () -> new CompactionConfig(new ByteSize(bytesPerSecond), new ByteSize(1 << 20)),
                        time,
                        metrics,
                        scheduler,
                        Runnable::run,
                        Duration.ofSeconds(1))
                .start();
    }

    /** A log of distinct keys that is purged only on request. */
    private final class Replica implements CompactionDuty.Target, LogCleaner.Replica, LogListener {
        final FaultyFiles files = new FaultyFiles(1);
        final SegmentedLog log;
        final LogCleaner cleaner;

        Replica() throws Exception {
            log = SegmentedLog.open(
                    Path.of("/log"),
                    files,
                    new DiskFlusher(Runnable::run),
                    this,
                    new LogConfig(1 << 20, Long.MAX_VALUE, 0, 0, true),
                    LogCheckpoint.NONE,
                    List.of(),
                    0);
            for (int i = 0; i < RECORDS; i++) {
                append(i);
            }
            cleaner = new LogCleaner(log, this);
            replicas.add(this);
        }

        private void append(int offset) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, VALUE_BYTES);
            builder.append(
                    1,
                    ByteBuffer.allocate(4).putInt(0, offset),
                    tombstones ? null : ByteBuffer.allocate(VALUE_BYTES),
                    List.of());
            ByteBuffer batch = builder.build();
            RecordBatch.at(batch, 0).assign(offset, 1);
            CRC32C crc = new CRC32C();
            crc.update(batch.duplicate());
            var unused = log.write(
                    new StoredEntry(1, offset, 0, offset, offset + 1L, batch.remaining(), (int) crc.getValue(), 1),
                    batch);
            log.flush(offset).join();
            log.commit(offset, offset + 1L);
        }

        long cleanedTo() {
            return log.cleaning().cleanedTo();
        }

        @Override
        public LogCleaner cleaner() {
            return cleaner;
        }

        @Override
        public boolean settingsConfirmed() {
            return confirmed;
        }

        @Override
        public void purgeLog() {
            log.disposal().checkpointed(RECORDS - 1, 0);
            log.disposal().purged(RECORDS);
        }

        @Override
        public long cleanTo() {
            return RECORDS;
        }

        @Override
        public OptionalLong tombstoneRetentionMs() {
            return OptionalLong.of(1);
        }

        @Override
        public boolean isAborted(RecordBatch batch) {
            return false;
        }

        @Override
        public void checkpointAfter(LogCleaner.Change change) throws IOException {
            change.run();
        }

        @Override
        public void highWatermark(long offset) {}

        @Override
        public void failed(Exception cause) {
            throw new AssertionError(cause);
        }

        @Override
        public void damaged(String what) {
            throw new AssertionError(what);
        }
    }
}
