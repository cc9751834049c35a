package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeduplicationTest {

    private static final long WINDOW_MS = 60_000;

    private final DirectGroup group = new DirectGroup();
    private final ManualClock clock = new ManualClock();
    private PartitionAppender appender;

    DeduplicationTest() {
        lead();
    }

    private void lead() {
        group.config = new ConfigBuilder(PartitionWorkload.CONFIG)
                .deduplicationMs(WINDOW_MS)
                .build();
        group.machine.reconfigure(group.config);
        group.lead();
        appender = new PartitionAppender(group.machine, group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
    }

    private ByteBuffer batch(Compression compression, long producer, int sequence, String... values) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, 100);
        for (String value : values) {
            ByteBuffer bytes = ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8));
            builder.append(clock.millis(), null, bytes, List.of());
        }
        return (producer < 0 ? builder : builder.producer(producer, (short) 0, sequence)).build();
    }

    private List<String> read() {
        List<String> values = new ArrayList<>();
        for (long offset = 0; offset < group.machine.highWatermark(); ) {
            for (RecordBatch batch :
                    RecordBatches.in(group.machine.read(offset, 1).batches())) {
                batch.validate(1 << 20);
                for (Record record : batch.records()) {
                    values.add(StandardCharsets.UTF_8
                            .decode(record.value().duplicate())
                            .toString());
                }
                offset = batch.nextOffset();
            }
        }
        return values;
    }

    @Test
    void shouldLeaveOutWhatRepeatsOtherRecordsAndTellWhereTheseStand() {
        String large = "x".repeat(500);
        assertThat(appender.append(batch(Compression.NONE, 1, 0, "a")).join().baseOffset())
                .isZero();
        assertThat(appender.append(batch(Compression.NONE, 1, 1, large)).join().baseOffset())
                .isEqualTo(1);

        clock.advance(Duration.ofSeconds(30));
        Appended other = appender.append(batch(Compression.ZSTD, 2, 0, large)).join();
        assertThat(other.duplicate()).isTrue();
        assertThat(other.baseOffset()).isEqualTo(1);
        assertThat(appender.append(batch(Compression.ZSTD, 2, 0, large)).join().baseOffset())
                .as("sent again")
                .isEqualTo(1);
        assertThat(appender.append(batch(Compression.NONE, 2, 1, "b")).join().duplicate())
                .as("the producer's numbers go on")
                .isFalse();
        assertThat(appender.append(batch(Compression.NONE, -1, 0, "a")).join().baseOffset())
                .isZero();
        assertThat(read()).containsExactly("a", large, "b");
        assertThat(appender.append(batch(Compression.NONE, -1, 0, "a", "b"))
                        .join()
                        .duplicate())
                .as("a batch is compared as a whole")
                .isFalse();
    }

    @Test
    void shouldForgetWhatIsOlderThanTheWindowAndRememberTheRestThroughARestart() throws Exception {
        appender.append(batch(Compression.NONE, -1, 0, "a")).join();
        clock.advance(Duration.ofMillis(WINDOW_MS / 2));
        appender.append(batch(Compression.NONE, -1, 0, "b")).join();
        group.machine.checkpoint();
        String before = group.machine.stateDigest();
        group.restart();
        lead();
        assertThat(group.machine.stateDigest()).isEqualTo(before);

        clock.advance(Duration.ofMillis(WINDOW_MS / 2 + 1));
        assertThat(appender.append(batch(Compression.NONE, -1, 0, "a")).join().duplicate())
                .isFalse();
        assertThat(appender.append(batch(Compression.NONE, -1, 0, "b")).join().duplicate())
                .isTrue();
        assertThat(read()).containsExactly("a", "b", "a");
    }

    @Test
    void shouldTakeRecordsAgainThatLeftTheLog() {
        appender.append(batch(Compression.NONE, -1, 0, "a")).join();
        appender.append(batch(Compression.NONE, -1, 0, "b")).join();
        group.propose(CommandCodec.encode(new PartitionCommand.Trim(clock.millis(), 1, Long.MIN_VALUE)), null)
                .join();

        assertThat(appender.append(batch(Compression.NONE, -1, 0, "a")).join().duplicate())
                .isFalse();
        assertThat(appender.append(batch(Compression.NONE, -1, 0, "b")).join().duplicate())
                .isTrue();
    }

    @Test
    void shouldKnowARecordThatIsStillOnItsWay() {
        group.applyAtOnce = false;
        CompletableFuture<Appended> first = appender.append(batch(Compression.NONE, 1, 0, "a"));
        CompletableFuture<Appended> second = appender.append(batch(Compression.NONE, 2, 0, "a"));
        group.applyAtOnce = true;
        group.applyNext();

        assertThat(first.join().baseOffset()).isZero();
        assertThat(second.join().baseOffset()).isZero();
        assertThat(second.join().duplicate()).isTrue();
        assertThat(read()).containsExactly("a");
    }
}
