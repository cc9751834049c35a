package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.PartitionLoader;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prints the rates of producing and of loading the same records. It runs only when named with {@code -Dtest=LoadingBenchmark}. */
@Timeout(600)
class LoadingBenchmark {

    private static final int MEGABYTES = Integer.getInteger("megabytes", 300);
    private static final int PARTITIONS = 3;
    private static final int ROUNDS = 3;
    private static final int BATCH_RECORDS = 100;
    private static final byte[] VALUE = new byte[1_000];
    private static final int BATCHES = MEGABYTES * 1_000_000 / (BATCH_RECORDS * VALUE.length * PARTITIONS);

    @Test
    void compareWithProducing() {
        try (ClusterFixture cluster = ClusterFixture.named("loading-benchmark")
                        .profile(Profile.SHIPPED)
                        .start();
                GqClient client = GqClient.connect(cluster.bootstrap())) {
            for (int round = 1; round <= ROUNDS; round++) {
                double produced = MEGABYTES / produce(client, "produced-" + round);
                double loaded = MEGABYTES / load(client, "loaded-" + round);
                System.out.printf(
                        "round %d: produce %.0f MB/s, load %.0f MB/s, ratio %.2f%n",
                        round, produced, loaded, loaded / produced);
                client.admin().listTopics().forEach(topic -> client.admin().deleteTopic(topic.name()));
            }
        }
    }

    /** Returns the seconds that it took. */
    private static double produce(GqClient client, String topic) {
        client.admin().createTopic(NewTopic.of(topic, PARTITIONS, 3));
        long startNs = System.nanoTime();
        try (Producer producer = client.producer().compression(Compression.NONE).build()) {
            List<CompletableFuture<?>> samples = new ArrayList<>();
            for (int i = 0; i < BATCHES * PARTITIONS * BATCH_RECORDS; i++) {
                CompletableFuture<?> sent = producer.send(ProducerRecord.of(topic, VALUE));
                if (i % BATCH_RECORDS == 0) {
                    samples.add(sent);
                }
            }
            producer.flush();
            samples.forEach(CompletableFuture::join);
        }
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Returns the seconds that it took. */
    private static double load(GqClient client, String name) {
        TopicDescription topic = client.loads().create(NewTopic.of(name, PARTITIONS, 3), "benchmark");
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1 << 10).producer(1, (short) 0, 0);
        IntStream.range(0, BATCH_RECORDS).forEach(i -> builder.append(1, null, ByteBuffer.wrap(VALUE), List.of()));
        ByteBuffer batch = builder.build();
        long startNs = System.nanoTime();
        List<PartitionLoader> loaders = IntStream.range(0, PARTITIONS)
                .mapToObj(p -> client.loads().partition(topic, p))
                .toList();
        for (long i = 0; i < BATCHES; i++) {
            RecordBatch.at(batch, 0).assign(i * BATCH_RECORDS, 0);
            loaders.forEach(loader -> loader.append(batch));
        }
        loaders.forEach(PartitionLoader::flush);
        assertThat(loaders).allMatch(loader -> loader.endOffset() == (long) BATCHES * BATCH_RECORDS);
        return (System.nanoTime() - startNs) / 1e9;
    }
}
