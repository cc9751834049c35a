package io.gq.simulation.workload.compaction;

import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.Append;
import io.gq.testing.history.CompactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** Updates and deletes keys, partly in transactions that may abort. */
final class KeyWriter implements AutoCloseable {

    /** The window of written keys moves on, so that a revived or lost value is never repaired by a later write. */
    private static final int KEY_WINDOW = 10;

    private static final int WRITES_PER_KEY = 4;

    private final RandomGenerator random;
    private final Topic topic;
    private final List<CompactionHistory.Write> writes;
    private final Producer producer;
    private final TransactionalProducer transactional;
    private final Compression compression;
    private final int paddingBytes;

    /** @param writes receives each write once its outcome is known */
    KeyWriter(Router router, String name, Topic topic, List<CompactionHistory.Write> writes) {
        this.random = router.stage().random();
        this.topic = topic;
        this.writes = writes;
        this.producer = new Producer(router, name);
        this.transactional = new TransactionalProducer(router, name, Duration.ofSeconds(5));
        this.compression = random.nextBoolean() ? Compression.NONE : Draw.oneOf(random, List.of(Compression.values()));
        this.paddingBytes = Draw.oneOf(random, List.of(0, 2_000));
    }

    Produced write() {
        TopicPartition partition = topic.anyPartition(random);
        Batch batch = batch();
        Produced produced = producer.send(partition, batch);
        record(partition, batch, produced.result(), produced.offset());
        return produced;
    }

    void writeInTransaction() {
        if (!transactional.begin()) {
            return;
        }
        TopicPartition partition = topic.anyPartition(random);
        Batch batch = batch();
        long offset = transactional.send(topic, partition.partition(), batch).offset();
        Append.Result result = switch (random.nextBoolean() ? transactional.commit() : transactional.abort()) {
            case COMMITTED -> Append.Result.OK;
            case ABORTED -> Append.Result.FAILED;
            case UNKNOWN -> Append.Result.UNKNOWN;
        };
        record(partition, batch, result, offset);
    }

    private Batch batch() {
        List<NewRecord> records = new ArrayList<>();
        for (int left = Draw.between(random, 1, 4); left > 0; left--) {
            int number = writes.size() + records.size();
            String key = "key-" + (number / WRITES_PER_KEY + random.nextInt(KEY_WINDOW));
            records.add(NewRecord.of(key, Draw.oneIn(random, 3) ? null : "value-" + number)
                    .padded(paddingBytes));
        }
        return new Batch(records, compression);
    }

    private void record(TopicPartition partition, Batch batch, Append.Result result, long baseOffset) {
        for (int index = 0; index < batch.records().size(); index++) {
            NewRecord record = batch.records().get(index);
            long offset = result == Append.Result.OK ? baseOffset + index : -1;
            writes.add(new CompactionHistory.Write(
                    partition, Objects.requireNonNull(record.key()), record.value(), result, offset));
        }
    }

    @Override
    public void close() {
        producer.close();
        transactional.close();
    }
}
