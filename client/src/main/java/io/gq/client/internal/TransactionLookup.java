package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.TransactionInfo;
import io.gq.proto.v1.TransactionsGrpc;
import java.time.Duration;
import java.util.Optional;

/** Finds a transactional id at its own coordinator, so that an outage of another does not prevent an abort. */
public final class TransactionLookup {

    private TransactionLookup() {}

    /**
     * Returns nothing if a broker before 0.5.0 does not list the id for the caller.
     *
     * @throws GqException UNKNOWN_TRANSACTIONAL_ID
     */
    public static Optional<TransactionInfo> find(ClientRuntime runtime, String id, Duration timeout) {
        ListTransactionsRequest request = ListTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setIncludeIdle(true)
                .build();
        try {
            int shards = Futures.join(
                            runtime.metadata().topicNow(CoordinatorTopic.NAME, timeout), "metadata of the coordinators")
                    .partitions()
                    .size();
            return new LeaderCalls(runtime, CoordinatorTopic.NAME, timeout)
                            .repeatable(CoordinatorTopic.shardOf(id, shards), TransactionsGrpc.getListMethod(), request)
                            .getTransactionsList()
                            .stream()
                            .filter(found -> found.getTransactionalId().equals(id))
                            .findFirst();
        } catch (GqException e) {
            throw e.code() == ErrorCode.UNKNOWN_TOPIC
                    ? unknown(id)
                    : e; // the first group or transaction creates the topic
        }
    }

    public static GqException unknown(String id) {
        return new GqException(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, "Transactional id '" + id + "' is unknown.");
    }
}
