package io.gq.simulation.workload.produce;

import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.BatchSender;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.RecordedProducer;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Produces pipelined batches of varied sizes and codecs. */
final class Writer implements Runnable {

    /** Above 128 KB, a payload bypasses the write-ahead log. */
    private static final int LARGE_BYTES = 140 << 10;

    private final Stage stage;
    private final RandomGenerator random;
    private final Topic topic;
    private final RecordedProducer producer;
    private final Duration interval;
    private final int window;
    private final int recordsMax;
    private final int paddingBytesMax;
    private final Compression compression;

    Writer(Stage stage, Topic topic, RecordedProducer producer, Duration interval) {
        this.stage = stage;
        this.random = stage.random();
        this.topic = topic;
        this.producer = producer;
        this.interval = interval;
        this.window = random.nextBoolean() ? 1 : BatchSender.WINDOW;
        this.recordsMax = Draw.oneOf(random, List.of(1, 4, 16));
        this.paddingBytesMax = Draw.oneOf(random, List.of(0, 100, 1_000));
        this.compression = random.nextBoolean() ? Compression.NONE : Draw.oneOf(random, List.of(Compression.values()));
    }

    @Override
    public void run() {
        try (producer) {
            while (stage.running()) {
                TopicPartition partition = topic.anyPartition(random);
                int count = Draw.between(random, 1, window);
                if (Draw.oneIn(random, 12)) {
                    producer.resendLast(partition);
                }
                producer.pipeline(
                        partition, Stream.generate(this::batch).limit(count).toList());
                stage.think(interval.multipliedBy(count));
            }
        }
    }

    private Batch batch() {
        if (Draw.oneIn(random, 100)) {
            return Batch.of(NewRecord.of(producer.nextValue()).padded(LARGE_BYTES));
        }
        List<NewRecord> records = new ArrayList<>();
        for (int left = Draw.between(random, 1, recordsMax); left > 0; left--) {
            records.add(NewRecord.of(producer.nextValue()).padded(Draw.between(random, 0, paddingBytesMax)));
        }
        return new Batch(records, compression);
    }
}
