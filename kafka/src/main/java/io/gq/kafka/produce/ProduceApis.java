package io.gq.kafka.produce;

import io.gq.core.record.RecordBatch;
import io.gq.core.service.ProducerIdService;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Registers Produce, and serves InitProducerId for idempotent producers. */
public final class ProduceApis {
    private ProduceApis() {}

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        apis.add(
                ProduceRequestData.class,
                3,
                13,
                KafkaErrors::ofPartition,
                (context, request) -> context.connection()
                        .attachment(ProduceSession.class, () -> new ProduceSession(env))
                        .produce(context, request));
        apis.add(
                InitProducerIdRequestData.class,
                0,
                5,
                ProduceApis::producerIdError,
                (context, request) -> initProducerId(env.services().producerIds(), context, request));
    }

    private static CompletableFuture<InitProducerIdResponseData> initProducerId(
            ProducerIdService ids, RequestContext context, InitProducerIdRequestData request) {
        if (request.transactionalId() != null) {
            throw (request.transactionalId().isEmpty() ? Errors.INVALID_REQUEST : Errors.UNSUPPORTED_VERSION)
                    .exception("gq does not support transactions.");
        }
        if ((request.producerId() == RecordBatch.NO_PRODUCER_ID)
                != (request.producerEpoch() == RecordBatch.NO_PRODUCER_EPOCH)) {
            throw Errors.INVALID_REQUEST.exception("Send both a producer id and its epoch, or neither.");
        }
        return ids.allocate(context.principal())
                .thenApply(identity -> new InitProducerIdResponseData()
                        .setProducerId(identity.producerId())
                        .setProducerEpoch((short) identity.epoch()));
    }

    /** Older Java clients treat a timeout here as fatal, but retry a coordinator that is loading. */
    private static Errors producerIdError(Throwable failure) {
        Errors error = KafkaErrors.of(failure);
        return switch (error) {
            case REQUEST_TIMED_OUT -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case TOPIC_AUTHORIZATION_FAILED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            default -> error;
        };
    }
}
