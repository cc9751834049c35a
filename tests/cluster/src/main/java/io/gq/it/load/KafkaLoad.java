package io.gq.it.load;

import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's Java client on the topic of a {@link Load}: an idempotent producer, and a consumer group for each rebalance protocol. Sharing
 * the topic and the history means that each protocol's readers are also checked against the other's writes.
 */
public final class KafkaLoad implements AutoCloseable {

    /** Distinct from the producers of {@link Load}. */
    private static final int PROCESS = 100;

    private static final long SEND_EVERY_NS = 25_000_000;
    /** Consecutive records go to one partition, so that several of its batches are in flight when a fault strikes. */
    private static final int RECORDS_PER_PARTITION = 8;

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(45);

    private final KafkaWork work;
    private final Producer<byte[], byte[]> producer;
    private final List<KafkaGroup> groups = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final Thread sender;
    private volatile boolean stopping;

    public KafkaLoad(ClusterFixture cluster, String topic, int partitions, HistoryRecorder recorder, Pace pace) {
        work = new KafkaWork(cluster, topic, partitions, recorder);
        // When a batch expires, the client resends the others under a new epoch, which can duplicate them on any
        // broker.
        producer = new KafkaProducer<>(
                work.config(Map.of("delivery.timeout.ms", Integer.MAX_VALUE)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        for (GroupProtocol protocol : List.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER)) {
            groups.add(new KafkaGroup(work, protocol));
        }
        sender = work.spawn("kafka-producer", () -> produce(pace));
    }

    private void produce(Pace pace) {
        long nextNs = System.nanoTime();
        for (long counter = 0; !stopping; counter++) {
            send((int) (counter / RECORDS_PER_PARTITION % work.partitions()), Payload.name(PROCESS, counter));
            nextNs = pace.nextAside(nextNs, SEND_EVERY_NS);
        }
    }

    private void send(int partition, String name) {
        var append = work.recorder().append(PROCESS, new TopicPartition(work.topic(), partition), name);
        var record = new ProducerRecord<byte[], byte[]>(work.topic(), partition, null, Payload.bytes(name));
        var unused = producer.send(record, (metadata, failure) -> {
            if (failure == null && metadata.hasOffset()) {
                append.ok(metadata.offset(), -1);
                acknowledged.incrementAndGet();
                return;
            }
            // An error describes only the last attempt. An earlier one may have been appended.
            append.unknown();
            if (!(failure instanceof RetriableException)) {
                work.errors().add("producer: " + (failure == null ? "an acknowledgement has no offset" : failure));
            }
        });
    }

    /** Stops the rebalances, and waits until each group has exactly one reading owner per partition. Call it before {@link #stopProducing}. */
    public void awaitOwners(Duration timeout) {
        groups.forEach(KafkaGroup::settle);
        groups.forEach(group -> group.awaitOwners(timeout));
    }

    /** Returns when every record has its outcome. */
    public void stopProducing() {
        stopping = true;
        groups.forEach(KafkaGroup::settle);
        KafkaWork.join(sender);
        producer.close(FLUSH_TIMEOUT);
    }

    /** Waits until both groups have committed the whole topic, which must no longer grow. Returns what went wrong in the clients. */
    public List<String> finish(Duration timeout) {
        groups.forEach(group -> group.awaitEnd(timeout));
        close();
        if (acknowledged.get() == 0) {
            work.errors().add("no record was acknowledged");
        }
        return List.copyOf(work.errors());
    }

    public String summary() {
        return acknowledged + " acknowledged; "
                + String.join("; ", groups.stream().map(KafkaGroup::summary).toList());
    }

    @Override
    public void close() {
        stopProducing();
        groups.forEach(KafkaGroup::close);
    }
}
