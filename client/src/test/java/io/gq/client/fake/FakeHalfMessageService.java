package io.gq.client.fake;

import io.gq.client.internal.Errors;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.HalfMessageOffset;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Loses the response to every prepare, and acts as if a check had rolled the message back before the retry. */
final class FakeHalfMessageService extends HalfMessagesGrpc.HalfMessagesImplBase {

    private final Set<String> prepared = ConcurrentHashMap.newKeySet();

    @Override
    public void prepare(PrepareHalfMessageRequest request, StreamObserver<HalfMessageOffset> out) {
        if (prepared.add(request.getMessage().getId())) {
            out.onError(Status.UNAVAILABLE.asRuntimeException());
            return;
        }
        BrokerException decided = new BrokerException(ErrorCode.HALF_MESSAGE_DECIDED, "It was already rolled back.");
        Metadata trailers = new Metadata();
        trailers.put(Errors.TRAILER, FakeCluster.wire(decided).toByteArray());
        out.onError(Status.FAILED_PRECONDITION.asRuntimeException(trailers));
    }
}
