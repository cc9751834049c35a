package io.gq.client.fake;

import io.gq.client.internal.Errors;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The calls of one gRPC method, each held until the test decides its outcome. */
public final class HeldCalls<Q, R> {

    private final BlockingQueue<Call<Q, R>> calls = new LinkedBlockingQueue<>();

    public record Call<Q, R>(Q request, ServerCallStreamObserver<R> out) {

        public void respond(R response) {
            out.onNext(response);
            out.onCompleted();
        }

        public void reject(ErrorCode code) {
            Metadata trailers = new Metadata();
            trailers.put(
                    Errors.TRAILER,
                    FakeCluster.wire(new BrokerException(code, code.name())).toByteArray());
            out.onError(Status.FAILED_PRECONDITION.asRuntimeException(trailers));
        }

        /** Ends the call as a broken connection does. */
        public void loseResponse() {
            out.onError(Status.UNAVAILABLE.asRuntimeException());
        }

        public boolean cancelled() {
            return out.isCancelled();
        }
    }

    void add(Q request, StreamObserver<R> out) {
        ServerCallStreamObserver<R> call = (ServerCallStreamObserver<R>) out;
        call.setOnCancelHandler(() -> {}); // responding to a cancelled call is then harmless
        calls.add(new Call<>(request, call));
    }

    /** Waits for the next call. */
    public Call<Q, R> next() throws InterruptedException {
        return calls.take();
    }
}
