package io.gq.simulation.workload.kafka;

import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatches;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HistoryRecorder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer for one partition, which pipelines and resends as Kafka's does. Any error that Kafka's producer would not retry
 * fails the run: after a sequence error it takes a new epoch, and duplicates the batches in flight.
 */
final class PipeliningProducer {

    /** More than a connection reads ahead. */
    private static final int LARGE_BYTES = 70 << 10;

    private final KafkaCalls calls;
    private final Stage stage;
    private final Topic topic;
    private final TopicPartition partition;
    private final HistoryRecorder history;
    private final int process;

    /** Null while the next sequence number is uncertain. */
    private @Nullable InitProducerIdResponseData identity;

    private int sequence;
    private int values;

    private static final class Pending {
        final ProduceRequestData request;
        final HistoryRecorder.Invocation append;
        int sendsNotRejected;
        long offset = -1;

        Pending(ProduceRequestData request, HistoryRecorder.Invocation append) {
            this.request = request;
            this.append = append;
        }
    }

    /** @param process unique within the history */
    PipeliningProducer(Router router, Topic topic, TopicPartition partition, HistoryRecorder history, int process) {
        this.calls = new KafkaCalls(router);
        this.stage = router.stage();
        this.topic = topic;
        this.partition = partition;
        this.history = history;
        this.process = process;
    }

    /** @throws CallFailure unless all batches are acknowledged */
    void send(int count) {
        InitProducerIdResponseData producer = identity != null ? identity : initialize();
        identity = null;
        List<Pending> batches =
                Stream.generate(() -> next(producer)).limit(count).toList();
        try {
            calls.router().atLeader(partition, node -> attempt(node, batches));
            identity = producer;
        } finally {
            batches.forEach(this::record);
        }
    }

    private InitProducerIdResponseData initialize() {
        sequence = 0;
        InitProducerIdRequestData request = new InitProducerIdRequestData().setTransactionalId(null);
        return (InitProducerIdResponseData)
                calls.router().retry(() -> calls.at(calls.router().anyBroker(), request, calls.version(0, 5)));
    }

    private Pending next(InitProducerIdResponseData producer) {
        String value = "kafka-p" + process + "." + values++;
        ByteBuffer batch = Batch.of(NewRecord.of(value).padded(Draw.oneIn(stage.random(), 50) ? LARGE_BYTES : 0))
                .encode(stage.wallMs());
        RecordBatches.stampProducer(batch, producer.producerId(), producer.producerEpoch(), sequence++);
        return new Pending(
                ProduceRequests.of(topic, partition.partition(), batch), history.append(process, partition, value));
    }

    /** Sends what is not acknowledged, and throws the first failure. Sometimes a follower rejects the first batch, and leads for the others. */
    private List<Pending> attempt(int leader, List<Pending> all) {
        int node = stage.running() && Draw.oneIn(stage.random(), 30)
                ? Draw.oneOf(stage.random(), calls.router().replicas(partition))
                : leader;
        List<Pending> batches = all.stream().filter(batch -> batch.offset < 0).toList();
        BrokerConnection connection = calls.connection(node);
        int version = calls.version(3, 13);
        List<RequestHeader> sent = new ArrayList<>();
        for (Pending batch : batches) {
            batch.sendsNotRejected++;
            sent.add(connection.send(batch.request, version));
            if (node != leader && sent.size() == 1) {
                calls.router().handOver(partition, leader, node);
                stage.pause(Draw.millis(stage.random(), 0, 50));
            }
        }
        List<CallFailure> failures = new ArrayList<>();
        for (int i = 0; i < batches.size(); i++) {
            complete(batches.get(i), connection.receive(sent.get(i), Router.ATTEMPT))
                    .ifPresent(failures::add);
        }
        if (failures.size() > 1) {
            stage.reached("kafka produce: several pipelined batches failed");
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        return batches;
    }

    private static Optional<CallFailure> complete(Pending batch, AbstractResponse response) {
        Optional<CallFailure> failure = KafkaFailures.errorOf(response).map(error -> KafkaFailures.of(error, response));
        failure.ifPresentOrElse(
                rejection -> {
                    rejection.expect();
                    batch.sendsNotRejected -= rejection.outcomeUnknown() ? 0 : 1;
                },
                () -> batch.offset = ((ProduceResponseData) response.data())
                        .responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .get(0)
                        .baseOffset());
        return failure;
    }

    private void record(Pending batch) {
        stage.note("produce to " + partition + " -> " + (batch.offset >= 0 ? "offset " + batch.offset : "failed"));
        if (batch.offset >= 0) {
            batch.append.ok(batch.offset, -1);
        } else if (batch.sendsNotRejected > 0) {
            batch.append.unknown();
        } else {
            batch.append.failed();
        }
    }
}
