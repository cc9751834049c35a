package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.simulation.workload.Client;
import io.gq.testing.history.Append;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Pipelines numbered batches to a partition's leader, and resends those that are not acknowledged. It serves one actor at a time. */
public final class BatchSender implements AutoCloseable {

    /** A partition recognizes a retry among this many of a producer's latest batches. */
    public static final int WINDOW = 5;

    private static final int BROKER_TIMEOUT_MS = 3_000;

    private final Router router;
    private final Map<Integer, Client.Stream<ProduceRequest, ProduceResponse>> streams = new TreeMap<>();
    private long correlationId;

    private static final class Pending {
        final ProduceRequest.Builder request;
        int sendsNotRejected;

        @Nullable
        ProduceResponse acknowledgement;

        Pending(ProduceRequest.Builder request) {
            this.request = request;
        }
    }

    public BatchSender(Router router) {
        this.router = router;
    }

    /**
     * Returns the outcome of each batch. It does not throw {@link CallFailure}.
     *
     * @param transactionalId empty outside a transaction
     * @param batches at most {@link #WINDOW}, with consecutive sequence numbers
     */
    public List<Produced> send(TopicPartition partition, String transactionalId, List<ByteString> batches) {
        List<Pending> all = batches.stream()
                .map(batch -> new Pending(ProduceRequest.newBuilder()
                        .setTopic(Topic.ref(partition))
                        .setPartition(partition.partition())
                        .setTransactionalId(transactionalId)
                        .setTimeoutMs(BROKER_TIMEOUT_MS)
                        .setBatch(batch)))
                .toList();
        try {
            return router.atLeader(partition, node -> {
                attempt(
                        node,
                        all.stream().filter(one -> one.acknowledgement == null).toList());
                return outcomes(all, null);
            });
        } catch (CallFailure e) {
            return outcomes(all, e);
        }
    }

    private static List<Produced> outcomes(List<Pending> all, @Nullable CallFailure failure) {
        return all.stream()
                .map(one -> one.acknowledgement != null
                        ? new Produced(Append.Result.OK, one.acknowledgement, null)
                        : new Produced(
                                one.sendsNotRejected > 0 ? Append.Result.UNKNOWN : Append.Result.FAILED,
                                ProduceResponse.getDefaultInstance(),
                                failure))
                .toList();
    }

    /** Throws the first failure, because the later ones follow from it. */
    private void attempt(int node, List<Pending> batches) {
        var stream = streams.computeIfAbsent(node, any -> router.client().open(node, BrokerGrpc.getProduceMethod()));
        for (Pending batch : batches) {
            batch.sendsNotRejected++;
            stream.send(batch.request.setCorrelationId(++correlationId).build());
        }
        CallFailure first = null;
        for (Pending batch : batches) {
            ProduceResponse response = receive(node, stream);
            require(
                    response.getCorrelationId() == batch.request.getCorrelationId(),
                    "Broker %s responded to produce request %s before request %s of the same partition.",
                    node,
                    response.getCorrelationId(),
                    batch.request.getCorrelationId());
            if (!response.hasError()) {
                batch.acknowledgement = response;
                continue;
            }
            CallFailure failure = CallFailure.of(response.getError());
            if (!failure.outcomeUnknown()) {
                batch.sendsNotRejected--;
            }
            first = first == null ? failure : first;
        }
        if (first != null) {
            throw first;
        }
    }

    private ProduceResponse receive(int node, Client.Stream<ProduceRequest, ProduceResponse> stream) {
        CallFailure failure;
        try {
            Optional<ProduceResponse> response = stream.next(Router.ATTEMPT);
            if (response.isPresent()) {
                return response.get();
            }
            failure = CallFailure.of(ErrorCode.TIMEOUT, "Broker " + node + " did not respond.");
        } catch (StatusRuntimeException e) {
            failure = CallFailure.of(e);
        }
        stream.close();
        streams.remove(node);
        throw failure;
    }

    @Override
    public void close() {
        streams.values().forEach(Client.Stream::close);
        streams.clear();
    }
}
