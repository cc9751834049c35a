package io.gq.client.producer;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.CoordinatorCalls;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitTransactionOffsetsRequest;
import io.gq.proto.v1.EndTransactionRequest;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.InitTransactionalProducerRequest;
import io.gq.proto.v1.TransactionalIdentity;
import io.gq.proto.v1.TransactionsGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The blocking calls of one transactional producer to the coordinators, and the identity that they assign. Not thread-safe. */
final class TransactionCoordinator {

    private final ClientRuntime runtime;
    private final String id;
    private final Duration transactionTimeout;
    private final Duration callTimeout;
    private final CoordinatorCalls calls;
    private TransactionalIdentity identity;

    /** An earlier attempt to commit under this identity failed in a way that does not rule out its success. */
    private volatile boolean commitInDoubt;

    /** Registers the producer, which fences its predecessors. */
    TransactionCoordinator(ClientRuntime runtime, String id, Duration transactionTimeout, Duration callTimeout) {
        this.runtime = runtime;
        this.id = id;
        this.transactionTimeout = transactionTimeout;
        this.callTimeout = callTimeout;
        this.calls = new CoordinatorCalls(runtime, "transactional id", id);
        this.identity = init(InitTransactionalProducerRequest.newBuilder());
    }

    private TransactionalIdentity init(InitTransactionalProducerRequest.Builder request) {
        request.setTransactionalId(id).setTimeoutMs((int) transactionTimeout.toMillis());
        return Futures.join(
                calls.call(TransactionsGrpc.getInitProducerMethod(), request.build(), callTimeout),
                "initialize transactional id " + id);
    }

    ProducerIdentity identity() {
        return new ProducerIdentity(identity.getProducerId(), (short) identity.getProducerEpoch(), true);
    }

    void stage(CommitGroupOffsetsRequest offsets) {
        CommitTransactionOffsetsRequest request = CommitTransactionOffsetsRequest.newBuilder()
                .setTransactionalId(id)
                .setProducer(identity)
                .setCommit(offsets)
                .build();
        CoordinatorCalls group = new CoordinatorCalls(runtime, "group", offsets.getGroup());
        for (Error error : Futures.join(
                        group.call(TransactionsGrpc.getCommitOffsetsMethod(), request, callTimeout), "send offsets")
                .getErrorsList()) {
            if (!error.getName().isEmpty()) {
                throw Errors.fromWire(error);
            }
        }
    }

    /** @throws GqException with an unknown outcome unless the transaction is certain not to commit */
    void commit(EndTransactionRequest.Builder request) {
        try {
            identity = Futures.join(end(request), "commit transaction");
            commitInDoubt = false;
        } catch (GqException e) {
            boolean aborted =
                    e.code() == ErrorCode.TRANSACTION_ABORTED || e.code() == ErrorCode.INVALID_TRANSACTION_STATE;
            // Even a fenced producer's transaction may have been committed by an attempt whose response was lost.
            commitInDoubt = !aborted && (commitInDoubt || e.retriable() || e.outcomeUnknown() || e.deadlineOver());
            if (!commitInDoubt) {
                throw e;
            }
            String message = "The transaction of '" + id + "' may or may not be committed: " + e.getMessage();
            GqException unknown = new GqException(e.code(), message, false, true, e.hint(), Duration.ZERO, e);
            throw e.deadlineOver() ? unknown.atDeadline() : unknown;
        }
    }

    void abort() {
        try {
            identity = Futures.join(end(EndTransactionRequest.newBuilder()), "abort transaction");
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_TRANSACTIONAL_ID) {
                throw e;
            }
            // The id expired while the producer was idle.
            identity = init(InitTransactionalProducerRequest.newBuilder().setCurrent(identity));
        }
    }

    private CompletableFuture<TransactionalIdentity> end(EndTransactionRequest.Builder outcome) {
        EndTransactionRequest request =
                outcome.setTransactionalId(id).setProducer(identity).build();
        return calls.call(
                TransactionsGrpc.getEndMethod(),
                request,
                callTimeout,
                runtime.config().requestTimeout(),
                retried -> {
                    if (request.getCommit()) {
                        commitInDoubt = true;
                    }
                });
    }
}
