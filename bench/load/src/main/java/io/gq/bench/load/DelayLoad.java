package io.gq.bench.load;

import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sends records that fall due evenly over a period, and measures how late a consumer receives them. */
final class DelayLoad {

    private static final long SEED = 1;
    /** Records that have not arrived this long after the last due time are reported as missing. */
    private static final Duration GRACE = Duration.ofSeconds(40);

    private DelayLoad() {}

    /**
     * The workload.
     *
     * @param lead the time until the first record is due, in which all must be sent
     * @param shuffled whether the records are sent in random order rather than by due time
     */
    record Plan(int records, Duration lead, Duration period, boolean shuffled) {}

    /** The lateness of a missing record counts until the end of the run. */
    record Result(Plan plan, int missing, int duplicates, int early, Percentiles lateness) {

        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("records", plan.records());
            json.put("shuffled", plan.shuffled());
            json.put("missing", missing);
            json.put("duplicates", duplicates);
            json.put("early", early);
            json.put("lateness_ms", lateness.json());
            return json;
        }

        String text() {
            return String.format(
                    Locale.ROOT,
                    "delays: %d records due within %s, %s; %d missing, %d duplicates, %d early%n"
                            + "lateness, ms: p50 %.0f, p99 %.0f, p99.9 %.0f, max %.0f%n",
                    plan.records(),
                    Values.text(plan.period()),
                    plan.shuffled() ? "shuffled" : "sorted",
                    missing,
                    duplicates,
                    early,
                    lateness.p50(),
                    lateness.p99(),
                    lateness.p999(),
                    lateness.max());
        }
    }

    static Result run(GqClient client, Compression compression, LoadSpec spec, Plan plan) {
        Producer.Builder builder = client.producer().compression(compression);
        spec.options().batchBytes().ifPresent(builder::batchBytes);
        spec.options().linger().ifPresent(builder::linger);
        try (Producer producer = builder.build()) {
            if (!spec.warmUp().isZero()) {
                var unused = measure(
                        client,
                        producer,
                        spec,
                        new Plan(plan.records() / 10 + 1, plan.lead().dividedBy(2), spec.warmUp(), plan.shuffled()));
            }
            return measure(client, producer, spec, plan);
        }
    }

    private static Result measure(GqClient client, Producer producer, LoadSpec spec, Plan plan) {
        try (Consumer consumer = client.consumer().build()) {
            consumer.assignTopics(List.of(spec.topic()));
            List<TopicPartition> partitions = consumer.partitionsOf(spec.topic());
            consumer.seekToEnd(partitions);
            partitions.forEach(consumer::position);
            Timetable times =
                    new Timetable(plan, System.currentTimeMillis() + plan.lead().toMillis());
            send(producer, spec, times);
            return receive(consumer, times);
        }
    }

    private record Timetable(Plan plan, long startMs) {
        long dueMs(int number) {
            return startMs + plan.period().toMillis() * number / plan.records();
        }

        String keyPrefix() {
            return startMs + "-";
        }
    }

    private static void send(Producer producer, LoadSpec spec, Timetable times) {
        List<Integer> order = new ArrayList<>(
                IntStream.range(0, times.plan().records()).boxed().toList());
        if (times.plan().shuffled()) {
            Collections.shuffle(order, new Random(SEED));
        }
        List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
        for (int number : order) {
            byte[] key = (times.keyPrefix() + number).getBytes(StandardCharsets.UTF_8);
            sent.add(producer.send(
                    ProducerRecord.of(spec.topic(), key, spec.payloads().at(number))
                            .deliverAt(Instant.ofEpochMilli(times.dueMs(number)))));
        }
        producer.flush();
        sent.forEach(CompletableFuture::join);
        if (System.currentTimeMillis() > times.startMs()) {
            throw new IllegalArgumentException("The first records were due before all were sent; increase --delay.");
        }
    }

    private static Result receive(Consumer consumer, Timetable times) {
        int total = times.plan().records();
        long endMs = times.dueMs(total) + GRACE.toMillis();
        String prefix = times.keyPrefix();
        LatencyHistogram lateness = new LatencyHistogram();
        BitSet missing = new BitSet();
        missing.set(0, total);
        int received = 0;
        int early = 0;
        while (!missing.isEmpty() && System.currentTimeMillis() < endMs) {
            for (ConsumedRecord record : consumer.poll(Duration.ofMillis(100))) {
                String key = record.keyText();
                if (key != null && key.startsWith(prefix)) {
                    int number = Integer.parseInt(key.substring(prefix.length()));
                    Duration late = Duration.ofMillis(System.currentTimeMillis() - times.dueMs(number));
                    lateness.record(late.toNanos());
                    missing.clear(number);
                    early += late.isNegative() ? 1 : 0;
                    received++;
                }
            }
        }
        missing.stream()
                .forEach(number -> lateness.record(
                        Duration.ofMillis(endMs - times.dueMs(number)).toNanos()));
        return new Result(
                times.plan(),
                missing.cardinality(),
                received + missing.cardinality() - total,
                early,
                LatencyHistogram.merged(List.of(lateness)));
    }
}
