package io.gq.bench.compare;

import io.gq.cli.drill.DrillFailure;
import io.gq.cli.drill.DrillTarget;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A drill target whose load comes from Kafka's Java producer, with no setting but the bootstrap servers. */
record KafkaProducerTarget(DrillTarget cluster, String bootstrap) implements DrillTarget {

    @Override
    public Sender sender(String topic, Duration deliveryTimeout) {
        return KafkaTarget.senderWith(Map.of("bootstrap.servers", bootstrap), topic);
    }

    @Override
    public int brokers() {
        return cluster.brokers();
    }

    @Override
    public void createTopic(String topic, int partitions, int replicas) {
        cluster.createTopic(topic, partitions, replicas);
    }

    @Override
    public void deleteTopic(String topic) {
        cluster.deleteTopic(topic);
    }

    @Override
    public boolean healthy() {
        return cluster.healthy();
    }

    @Override
    public Map<Integer, Integer> leaders(String topic) {
        return cluster.leaders(topic);
    }

    @Override
    public Optional<ProcessHandle> process(int node) {
        return cluster.process(node);
    }

    @Override
    public void startBrokers() throws DrillFailure {
        cluster.startBrokers();
    }

    @Override
    public void readAll(String topic, Sink sink) throws DrillFailure {
        cluster.readAll(topic, sink);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
