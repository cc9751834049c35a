package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.LoadRecordsResponse;
import io.gq.proto.v1.LoadsGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One stream of loaded records to one broker. Used by one thread at a time, which bounds the requests in flight. */
public final class LoadStream {

    private final ClientCall<LoadRecordsRequest, LoadRecordsResponse> call;
    private final BlockingQueue<CompletableFuture<Long>> responses = new LinkedBlockingQueue<>();
    private final String where;

    LoadStream(BrokerConnection connection) {
        where = "load stream to " + connection.address();
        call = connection.channel().newCall(LoadsGrpc.getAppendMethod(), CallOptions.DEFAULT);
        call.start(new Responses(), new Metadata());
    }

    public void send(LoadRecordsRequest request) {
        call.request(1);
        call.sendMessage(request);
    }

    /** Returns the end offset of the oldest request once it is committed. */
    public long awaitResponse(Duration timeout) {
        CompletableFuture<Long> response;
        try {
            response = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.TIMEOUT, where + ": interrupted", e);
        }
        if (response == null) {
            throw new GqException(ErrorCode.TIMEOUT, where + ": no response within " + timeout.toMillis() + " ms");
        }
        return Futures.join(response, where);
    }

    /** Ends a stream whose requests are all acknowledged. */
    public void finish() {
        call.halfClose();
    }

    public void cancel() {
        call.cancel("cancelled by the client", null);
    }

    private final class Responses extends ClientCall.Listener<LoadRecordsResponse> {
        @Override
        public void onMessage(LoadRecordsResponse response) {
            responses.add(CompletableFuture.completedFuture(response.getEndOffset()));
        }

        @Override
        public void onClose(Status status, @Nullable Metadata trailers) {
            Status shown = status.isOk() ? Status.UNAVAILABLE.withDescription("closed by the broker") : status;
            responses.add(CompletableFuture.failedFuture(shown.asRuntimeException(trailers)));
        }
    }
}
