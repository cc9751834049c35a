package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.NO_CALENDAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.leader.load.LoadProposer;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.load.RowTranslation;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.testing.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** One replica of a loading topic, which the test fills and opens. */
final class LoadedPartition {

    static final TopicId TOPIC = new TopicId(new UUID(8, 8));
    static final TopicId LETTERS = new TopicId(new UUID(9, 9));

    final DirectGroup group;
    final ManualClock clock;
    PartitionAppender appender;
    LoadProposer loads;

    LoadedPartition() {
        this(new DirectGroup(), new ManualClock());
    }

    LoadedPartition(DirectGroup group, ManualClock clock) {
        this.group = group;
        this.clock = clock;
        configure(new ConfigBuilder(group.config).loading(true).build());
        lead();
    }

    private void lead() {
        machine().observe(() -> Feature.LEVEL_KNOWN);
        group.lead();
        appender = new PartitionAppender(machine(), group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
        loads = new LoadProposer(new LeaderContext(machine(), group, clock), appender, Runnable::run);
    }

    PartitionStateMachine machine() {
        return group.machine;
    }

    void configure(PartitionConfig config) {
        group.config = config;
        machine().reconfigure(config);
    }

    /** A batch in the notation of {@link KeyedLog}, as another cluster stored it. */
    static ByteBuffer at(long offset, String... records) {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of(records));
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, 100, (short) 0, 0);
        RecordBatch.at(batch, 0).assign(offset, 77);
        return batch;
    }

    static ByteBuffer join(List<ByteBuffer> parts) {
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }

    static ByteBuffer frame(List<Row> rows) {
        Encoder out = new Encoder();
        rows.forEach(row -> LoadRows.encode(row, out));
        return ByteBuffer.wrap(out.toArray());
    }

    static List<Row> rowsOf(DirectGroup source) {
        return source.tables.rows().scan(new byte[0], new byte[] {(byte) 0xff}, Integer.MAX_VALUE);
    }

    CompletableFuture<Void> load(long from, long to, ByteBuffer... batches) {
        return loads.append(new LoadProposer.Records(from, join(List.of(batches)), to));
    }

    CompletableFuture<Void> put(long firstRow, List<Row> rows, boolean last) {
        Map<TopicId, TopicId> topicIds = Map.of(DirectQueue.letter(0).topic(), LETTERS);
        return loads.putRows(
                new RowTranslation.SourceRows(machine().highWatermark(), firstRow, frame(rows), last, topicIds), TOPIC);
    }

    void copyRecords(PartitionStateMachine source) {
        while (machine().highWatermark() < source.highWatermark()) {
            Slice slice = source.read(machine().highWatermark(), 500);
            load(machine().highWatermark(), slice.nextOffset(), slice.batches()).join();
        }
    }

    /** Sends every row twice, and restarts after each, so that no step depends on what is only in memory. */
    void restore(DirectGroup source) throws IOException {
        copyRecords(source.machine);
        List<Row> rows = rowsOf(source);
        for (int i = 0; i < rows.size(); i++) {
            put(i, rows.subList(i, i + 1), false).join();
            put(i, rows.subList(i, i + 1), false).join();
            if (i % 2 == 0) {
                machine().checkpoint();
            }
            restart();
        }
        put(rows.size(), List.of(), true).join();
        restart();
    }

    void restart() throws IOException {
        String before = machine().stateDigest();
        group.restart();
        assertThat(machine().stateDigest()).isEqualTo(before);
        group.term++;
        lead();
    }

    void open() {
        put(0, List.of(), true).join();
        configure(new ConfigBuilder(group.config).loading(false).build());
    }

    DelayedDispatcher dispatcher() {
        return new DelayedDispatcher(
                machine(),
                group,
                appender,
                new DelayedDispatcher.Outside(
                        this::now, NO_CALENDAR, Runnable::run, DelayedPartition.UNREACHABLE, any -> false),
                PartitionMetrics.NONE);
    }

    QueueLeader queue(QueuePolicy policy) {
        return new QueueLeader(
                RowTranslation.queueId(DirectQueue.ID, TOPIC),
                0,
                1,
                machine(),
                group,
                appender,
                policy,
                new QueueLeader.Outside(
                        clock,
                        () -> clock.millis() * 1_000_000,
                        new Random(1),
                        Runnable::run,
                        this::now,
                        new PauseGate(),
                        new ByteBudget(Long.MAX_VALUE)));
    }

    private OptionalLong now() {
        return OptionalLong.of(clock.millis());
    }

    Map<Long, String> records() {
        return KeyedLog.read(machine(), machine().logStartOffset());
    }
}
