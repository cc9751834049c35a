package io.gq.bench.compare;

import io.gq.core.ByteSize;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** The workloads of {@code bench/cost.sh} that use Kafka's client. Each runs until its time is over or the script ends it. */
public final class KafkaCostLoad {
    private static final long FILL_BYTES = 256 << 20;
    private static final int IN_FLIGHT_BYTES = 8 << 20;
    private static final int TRANSACTION_PARTITIONS = 3;
    private static final int ACTIVE_PARTITIONS_MAX = 30;
    private static final Duration POLL = Duration.ofSeconds(1);

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final byte[] value;
    private final int rate;
    private final long endNanos;
    private final Random random = new Random(1);

    /** @param args the workload, bootstrap address, topic, partitions, record size, rate and seconds */
    private KafkaCostLoad(String[] args) {
        bootstrap = args[1];
        topic = args[2];
        partitions = Integer.parseInt(args[3]);
        value = new byte[ByteSize.parse(args[4]).toIntExact()];
        rate = Integer.parseInt(args[5]);
        endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(args[6]));
        random.nextBytes(value);
    }

    public static void main(String[] args) {
        KafkaCostLoad load = new KafkaCostLoad(args);
        switch (args[0]) {
            case "kafka-produce" -> load.produce(Long.MAX_VALUE);
            case "kafka-consume" -> load.consumeRepeatedly();
            case "kafka-tail" -> load.tail();
            case "kafka-transactions" -> load.transactions();
            default ->
                throw new IllegalArgumentException("workload: " + args[0] + " (expected: one of cost.sh --help)");
        }
    }

    private void produce(long bytes) {
        Semaphore room = new Semaphore(Math.max(IN_FLIGHT_BYTES, value.length));
        try (var producer = producer(Map.of("batch.size", 64 << 10, "linger.ms", 5))) {
            for (long sent = 0; sent < bytes && isRunning(); sent += value.length) {
                room.acquireUninterruptibly(value.length);
                var unused = producer.send(
                        new ProducerRecord<>(topic, value), (written, failure) -> room.release(value.length));
            }
        }
    }

    private void consumeRepeatedly() {
        produce(FILL_BYTES);
        try (var consumer = consumer()) {
            long records = consumer.endOffsets(consumer.assignment()).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            while (isRunning()) {
                consumer.seekToBeginning(consumer.assignment());
                for (long read = 0; read < records && isRunning(); ) {
                    read += consumer.poll(POLL).count();
                }
            }
        }
    }

    /** One consumer reads all partitions, of which only the first few receive records. */
    private void tail() {
        Thread reader = new Thread(() -> {
            try (var consumer = consumer()) {
                while (isRunning()) {
                    var unused = consumer.poll(POLL);
                }
            }
        });
        reader.setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            System.exit(1);
        });
        reader.start();
        int active = Math.min(partitions, ACTIVE_PARTITIONS_MAX);
        try (var producer = producer(Map.of("linger.ms", 0))) {
            paced(() -> {
                var unused = producer.send(new ProducerRecord<>(topic, random.nextInt(active), null, value));
            });
        }
    }

    private void transactions() {
        try (var producer = producer(Map.of("transactional.id", "cost", "linger.ms", 0))) {
            producer.initTransactions();
            paced(() -> {
                producer.beginTransaction();
                for (int i = 0; i < TRANSACTION_PARTITIONS; i++) {
                    var unused = producer.send(new ProducerRecord<>(topic, i % partitions, null, value));
                }
                producer.commitTransaction();
            });
        }
    }

    private void paced(Runnable step) {
        long intervalNanos = rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / rate;
        for (long due = System.nanoTime(); isRunning(); due = Math.max(due + intervalNanos, System.nanoTime())) {
            LockSupport.parkNanos(due - System.nanoTime());
            step.run();
        }
    }

    private boolean isRunning() {
        return System.nanoTime() - endNanos < 0;
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<ByteBuffer, ByteBuffer> consumer() {
        KafkaConsumer<ByteBuffer, ByteBuffer> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "auto.offset.reset",
                        "earliest",
                        "receive.buffer.bytes",
                        2 << 20),
                new ByteBufferDeserializer(),
                new ByteBufferDeserializer());
        consumer.assign(IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
        return consumer;
    }
}
