package io.gq.kafka.transaction;

import io.gq.core.record.RecordBatch;
import io.gq.core.service.ProducerIdService;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TransactionService;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** InitProducerId. Any broker serves an idempotent producer, and the coordinator a transactional one. */
record InitProducerIdHandler(ProducerIdService ids, TransactionService transactions)
        implements ApiHandler<InitProducerIdRequestData> {

    private static final int FENCED_VERSION_MIN = 4;

    @Override
    public CompletableFuture<InitProducerIdResponseData> handle(
            RequestContext context, InitProducerIdRequestData request) {
        boolean running = request.producerId() != RecordBatch.NO_PRODUCER_ID;
        if (running != (request.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH)) {
            throw Errors.INVALID_REQUEST.exception("Send both a producer id and its epoch, or neither.");
        }
        if (request.transactionalId() == null) {
            return ids.allocate(context.principal()).thenApply(InitProducerIdHandler::response);
        }
        return Futures.attempt(() -> transactions.initProducer(
                        context.principal(),
                        request.transactionalId(),
                        Duration.ofMillis(request.transactionTimeoutMs()),
                        running ? new ProducerIdentity(request.producerId(), request.producerEpoch()) : null))
                .thenApply(InitProducerIdHandler::response)
                .exceptionally(failure -> new InitProducerIdResponseData()
                        .setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH)
                        .setErrorCode(TransactionErrors.of(failure, context.version() >= FENCED_VERSION_MIN)
                                .code()));
    }

    private static InitProducerIdResponseData response(ProducerIdentity identity) {
        return new InitProducerIdResponseData()
                .setProducerId(identity.producerId())
                .setProducerEpoch((short) identity.epoch());
    }

    /** Older Java clients treat a timeout here as fatal, but retry a coordinator that is loading. */
    static Errors idempotentError(Throwable failure) {
        Errors error = KafkaErrors.of(failure);
        return switch (error) {
            case REQUEST_TIMED_OUT -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case TOPIC_AUTHORIZATION_FAILED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            default -> error;
        };
    }
}
