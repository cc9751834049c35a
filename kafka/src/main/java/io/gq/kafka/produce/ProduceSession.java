package io.gq.kafka.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.InvalidRecordsException;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProduceService.Produced;
import io.gq.core.service.Services;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService.Protocol;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.LeaderHint;
import io.gq.kafka.api.RequestContext;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The Produce requests of one connection, which calls it for one request at a time. Every {@code acks} value waits for the commit. */
final class ProduceSession {
    private static final int LEADER_HINT_VERSION_MIN = 10;
    private static final int ABORTABLE_VERSION_MIN = 11;
    private static final int IMPLICIT_TRANSACTION_VERSION_MIN = 12;
    private static final int TOPIC_ID_VERSION_MIN = 13;

    private final KafkaEnvironment env;
    private final Services services;
    private final SequenceGaps gaps = new SequenceGaps();
    private CompletableFuture<?> previous = completedFuture(null);

    ProduceSession(KafkaEnvironment env) {
        this.env = env;
        this.services = env.services();
    }

    /** @param batch null if it was invalid */
    private record Append(
            TopicProduceData topic, int partition, @Nullable RecordBatch batch, CompletableFuture<Produced> result) {}

    CompletableFuture<ProduceResponseData> produce(RequestContext context, ProduceRequestData request) {
        if (request.acks() < -1 || request.acks() > 1) {
            throw Errors.INVALID_REQUIRED_ACKS.exception("acks: " + request.acks() + " (expected: -1, 0 or 1)");
        }
        Duration timeout = timeout(request);
        int bytesMax = services.cluster().node(context.principal()).batchBytesMax();
        List<Append> appends = new ArrayList<>();
        List<CompletableFuture<?>> awaited = new ArrayList<>(List.of(previous));
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                Append append = start(context, request.transactionalId(), topic, partition, bytesMax, timeout);
                appends.add(append);
                awaited.add(append.result());
            }
        }
        // Waiting for the previous request shows SequenceGaps the results in request order.
        CompletableFuture<ProduceResponseData> response = CompletableFuture.allOf(
                        awaited.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> respond(context, request.acks(), appends));
        previous = response;
        return response;
    }

    /** Kafka applies the timeout only with acks=all, so other producers may send any value. */
    private Duration timeout(ProduceRequestData request) {
        Duration max = env.config().produceTimeoutMax();
        return request.acks() == 0 || request.timeoutMs() <= 0
                ? max
                : Duration.ofMillis(Math.min(request.timeoutMs(), max.toMillis()));
    }

    private Append start(
            RequestContext context,
            @Nullable String transactionalId,
            TopicProduceData topic,
            PartitionProduceData partition,
            int bytesMax,
            Duration timeout) {
        ByteBuffer batch;
        try {
            batch = ProducedBatch.accept(partition.records(), context.version(), bytesMax);
        } catch (BrokerException | ApiException e) {
            return new Append(topic, partition.index(), null, failedFuture(e));
        }
        return new Append(
                topic,
                partition.index(),
                RecordBatch.at(batch.duplicate(), 0),
                Futures.attempt(() ->
                        append(context, transactionalId, spec(context, topic), partition.index(), batch, timeout)));
    }

    private TopicSpec spec(RequestContext context, TopicProduceData topic) {
        return context.version() >= TOPIC_ID_VERSION_MIN
                ? env.topics().spec(context.principal(), topic.topicId())
                : env.topics().spec(topic.name());
    }

    private CompletableFuture<Produced> append(
            RequestContext context,
            @Nullable String transactionalId,
            TopicSpec topic,
            int partition,
            ByteBuffer batch,
            Duration timeout) {
        long startNanos = env.nanoTime().getAsLong();
        int bytes = batch.remaining();
        env.metrics().produceReceived(bytes);
        CompletableFuture<Produced> result = RecordBatch.at(batch, 0).transactional()
                ? appendToTransaction(context, transactionalId, topic, partition, batch, timeout)
                : services.produce().produce(context.principal(), topic, partition, batch, timeout);
        PartitionBudgets budgets = services.budgets().partitions();
        PartitionBudgets.Key key = new PartitionBudgets.Key(topic.name(), partition);
        context.connection().wroteTo(budgets.charge(key, bytes));
        return context.connection().client().producing(topic, result).whenComplete((produced, failure) -> {
            budgets.release(key, bytes);
            if (failure == null) {
                env.metrics().produceDone(env.nanoTime().getAsLong() - startNanos);
            }
        });
    }

    private CompletableFuture<Produced> appendToTransaction(
            RequestContext context,
            @Nullable String transactionalId,
            TopicSpec topic,
            int partition,
            ByteBuffer batch,
            Duration timeout) {
        if (transactionalId == null) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception(
                    "A transactional batch needs a transactional id.");
        }
        Protocol protocol =
                context.version() >= IMPLICIT_TRANSACTION_VERSION_MIN ? Protocol.IMPLICIT : Protocol.EXPLICIT;
        return services.transactions()
                .produce(context.principal(), transactionalId, protocol, topic, partition, batch, timeout);
    }

    private ProduceResponseData respond(RequestContext context, short acks, List<Append> appends) {
        ProduceResponseData response = new ProduceResponseData();
        for (Append append : appends) {
            PartitionProduceResponse result = result(context, append);
            Errors error = Errors.forCode(result.errorCode());
            if (error != Errors.NONE && acks == 0) {
                // The only way to make a producer that reads no responses refresh its metadata.
                throw new CloseConnectionException("a write with acks=0 failed with " + error);
            }
            if (error == Errors.NOT_LEADER_OR_FOLLOWER && context.version() >= LEADER_HINT_VERSION_MIN) {
                addLeaderHint(context, append, result, response);
            }
            TopicProduceResponse topic = response.responses()
                    .find(append.topic().name(), append.topic().topicId());
            if (topic == null) {
                topic = new TopicProduceResponse()
                        .setName(append.topic().name())
                        .setTopicId(append.topic().topicId());
                response.responses().add(topic);
            }
            topic.partitionResponses().add(result);
        }
        return response;
    }

    private PartitionProduceResponse result(RequestContext context, Append append) {
        PartitionProduceResponse result = new PartitionProduceResponse().setIndex(append.partition());
        Errors error = Errors.NONE;
        try {
            Produced produced = append.result().join();
            result.setBaseOffset(produced.baseOffset())
                    .setLogAppendTimeMs(produced.logAppendTimeMs())
                    .setLogStartOffset(produced.logStartOffset());
        } catch (CompletionException e) {
            env.metrics().failed(e);
            // The service rejects an invalid broker header as an invalid request.
            error = KafkaErrors.is(e, ErrorCode.INVALID_REQUEST) ? Errors.INVALID_RECORD : KafkaErrors.ofPartition(e);
            if (error == Errors.INVALID_TXN_STATE && context.version() >= ABORTABLE_VERSION_MIN) {
                error = Errors.TRANSACTION_ABORTABLE; // the older code is fatal for the producer
            }
            result.setBaseOffset(-1).setErrorMessage(KafkaErrors.message(e));
            if (KafkaErrors.cause(e) instanceof InvalidRecordsException invalid) {
                result.setRecordErrors(recordErrors(invalid));
            }
        }
        if (append.batch() != null) {
            String topic = context.version() >= TOPIC_ID_VERSION_MIN
                    ? append.topic().topicId().toString()
                    : append.topic().name();
            error = gaps.report(new SequenceGaps.Partition(topic, append.partition()), append.batch(), error);
        }
        if (error == Errors.UNKNOWN_PRODUCER_ID) {
            // With -1, the Java client resends the same batch until it expires instead of starting a new epoch.
            result.setLogStartOffset(0);
        }
        return result.setErrorCode(error.code());
    }

    /** Versions before 8 ignore the field. */
    private static List<BatchIndexAndErrorMessage> recordErrors(InvalidRecordsException invalid) {
        return invalid.faults().stream()
                .map(fault -> new BatchIndexAndErrorMessage()
                        .setBatchIndex(fault.index())
                        .setBatchIndexErrorMessage(KafkaErrors.shortened(fault.message())))
                .toList();
    }

    private void addLeaderHint(
            RequestContext context, Append append, PartitionProduceResponse result, ProduceResponseData response) {
        LeaderHint.find(
                        services.cluster(),
                        context,
                        append.topic().name(),
                        append.topic().topicId(),
                        append.partition())
                .ifPresent(hint -> {
                    result.currentLeader().setLeaderId(hint.node()).setLeaderEpoch(hint.epoch());
                    if (response.nodeEndpoints().find(hint.node()) == null) {
                        response.nodeEndpoints()
                                .add(new NodeEndpoint()
                                        .setNodeId(hint.node())
                                        .setHost(hint.address().host())
                                        .setPort(hint.address().port())
                                        .setRack(hint.rack()));
                    }
                });
    }
}
