package io.gq.simulation.workload.kafka;

import io.gq.core.TopicPartition;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.BatchSender;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HistoryRecorder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Kafka's producers and consumers. Acknowledged records are stored once and in order, and no consumer is told of a truncation. */
public final class KafkaProduceWorkload implements Workload {

    private static final String NAME = "kafka-produce";

    private final Stage stage;
    private final HistoryRecorder history;
    private final Map<TopicPartition, Map<Integer, Integer>> leadersByEpoch = new HashMap<>();
    private Topic topic;
    private int processes;

    public KafkaProduceWorkload(Stage stage) {
        this.stage = stage;
        this.history = new HistoryRecorder(stage::nanoTime);
    }

    @Override
    public void prepare() {
        topic = Topic.create(Router.patient(stage), NAME, Draw.between(stage.random(), 1, 2), Map.of());
    }

    @Override
    public void start() {
        for (TopicPartition partition : topic.partitions()) {
            PipeliningProducer producer = producer(new Router(stage), partition);
            Actors.repeat(
                    stage,
                    NAME + "-p" + partition.partition(),
                    Duration.ofMillis(700),
                    () -> producer.send(Draw.between(stage.random(), 1, BatchSender.WINDOW)));
            String name = NAME + "-r" + partition.partition();
            Actors.repeat(stage, name, Duration.ofMillis(500), consumer(new Router(stage), partition, name)::step);
        }
        KafkaCalls calls = new KafkaCalls(new Router(stage));
        Actors.repeat(stage, NAME + "-acks0", Duration.ofSeconds(2), () -> sendWithoutAcknowledgement(calls));
    }

    private PipeliningProducer producer(Router router, TopicPartition partition) {
        return new PipeliningProducer(router, topic, partition, history, processes++);
    }

    private FetchingConsumer consumer(Router router, TopicPartition partition, String name) {
        return new FetchingConsumer(
                router,
                topic,
                partition,
                name,
                history,
                leadersByEpoch.computeIfAbsent(partition, unused -> new HashMap<>()));
    }

    /** Such a record is stored at most once, even if its connection is closed right behind it. */
    private void sendWithoutAcknowledgement(KafkaCalls calls) {
        TopicPartition partition = topic.anyPartition(stage.random());
        calls.router().invalidate(partition);
        BrokerConnection connection = calls.connection(calls.router().leader(partition));
        String value = "kafka-acks0." + processes;
        history.append(processes++, partition, value).unknown();
        var batch = Batch.of(NewRecord.of(value)).encode(stage.wallMs());
        connection.send(
                ProduceRequests.of(topic, partition.partition(), batch).setAcks((short) 0), calls.version(3, 13));
        if (stage.random().nextBoolean()) {
            connection.close();
        }
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        for (TopicPartition partition : topic.partitions()) {
            producer(router, partition).send(1);
            Log log = Log.read(router, partition);
            log.dumpWithReplicas(router, history);
            FetchingConsumer consumer = consumer(router, partition, NAME + "-final" + partition.partition());
            Checks.eventually(
                    stage,
                    () -> "a consumer has read " + partition,
                    () -> router.retry(() -> {
                        consumer.step();
                        return consumer.position() >= log.endOffset();
                    }));
        }
        Checks.history(stage, NAME, history.history());
    }
}
