package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.leader.delay.Firings;
import io.gq.partition.leader.delay.SchedulePage;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.testing.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** A single-replica partition with a dispatcher and a manual clock. */
final class DelayedPartition {

    static final Repeat.Calendar NO_CALENDAR = (cron, zone, afterMs) -> {
        throw new IllegalArgumentException(cron);
    };
    static final Firings.Sender UNREACHABLE = (source, partition, firings) ->
            CompletableFuture.failedFuture(new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "unreachable"));

    final DirectGroup group = new DirectGroup();
    final ManualClock clock = new ManualClock();
    int level;
    boolean overLimit;
    Repeat.Calendar calendar = NO_CALENDAR;
    Firings.Sender sender = UNREACHABLE;
    PartitionAppender appender;
    DelayedDispatcher dispatcher;

    DelayedPartition(int level) {
        this.level = level;
        lead();
    }

    private void lead() {
        group.machine.observe(() -> level);
        group.lead();
        appender = new PartitionAppender(group.machine, group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
        dispatcher = new DelayedDispatcher(
                group.machine,
                group,
                appender,
                new DelayedDispatcher.Outside(
                        this::now,
                        (cron, zone, afterMs) -> calendar.nextMs(cron, zone, afterMs),
                        Runnable::run,
                        (source, partition, firings) -> sender.send(source, partition, firings),
                        any -> overLimit),
                PartitionMetrics.NONE);
    }

    void restart() throws IOException {
        group.restart();
        group.term++;
        lead();
    }

    void deduplicate() throws IOException {
        group.config =
                new ConfigBuilder(group.config).deduplicationMs(3_600_000).build();
        restart();
    }

    OptionalLong now() {
        return OptionalLong.of(clock.millis());
    }

    DelayTable table() {
        return group.machine.delays();
    }

    void pass(long ms) {
        clock.advance(Duration.ofMillis(ms));
        if (dispatcher.due(clock.millis())) {
            dispatcher.deliverDue();
        }
    }

    Appended send(Record... records) {
        return send(batch(Compression.NONE, List.of(records)));
    }

    Appended send(ByteBuffer batch) {
        return TimedBatch.of(batch, now(), calendar)
                .map(timed -> appender.append(timed, batch))
                .orElseGet(() -> appender.append(batch))
                .join();
    }

    /** Returns what a consumer sees. */
    List<Record> records() {
        List<Record> records = new ArrayList<>();
        for (long offset = group.machine.logStartOffset(); offset < group.machine.highWatermark(); ) {
            for (RecordBatch batch :
                    RecordBatches.in(group.machine.read(offset, 1).batches())) {
                batch.validate(BatchLimit.of(group.machine.features()).storedBytesMax());
                assertThat(batch.baseOffset()).as("no gap between batches").isEqualTo(offset);
                batch.records().forEach(records::add);
                offset = batch.nextOffset();
            }
        }
        return records;
    }

    List<String> values() {
        return records().stream()
                .map(record -> BrokerHeaders.text(record.value()))
                .toList();
    }

    /** Returns the offsets of everything that is waiting, by due time, read in small pages. */
    List<Long> listed() {
        List<Long> offsets = new ArrayList<>();
        ScheduleService.Position after = ScheduleService.Position.START;
        SchedulePage page;
        do {
            page = new SchedulePage(after, 2);
            dispatcher.records().list(0, page);
            for (ScheduleService.Listed record : page.records()) {
                after = record.position();
                offsets.add(after.offset());
            }
        } while (page.hasMore());
        return offsets;
    }

    /** Returns a record whose key is its value, with headers given as alternating names and values. */
    static Record record(String value, Object... headers) {
        List<RecordHeader> all = new ArrayList<>();
        for (int i = 0; i < headers.length; i += 2) {
            all.add(new RecordHeader(headers[i].toString(), bytes(headers[i + 1].toString())));
        }
        return new Record(0, 7, bytes(value), bytes(value), all);
    }

    static Record delayed(String value, long delayMs) {
        return record(value, BrokerHeaders.DELIVER_AFTER, delayMs);
    }

    static ByteBuffer batch(Compression compression, List<Record> records) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, 200);
        records.forEach(record -> builder.append(record.timestampMs(), record.key(), record.value(), record.headers()));
        return builder.build();
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static void assertFails(CompletableFuture<?> future, ErrorCode code) {
        assertThatThrownBy(() -> future.getNow(null))
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
