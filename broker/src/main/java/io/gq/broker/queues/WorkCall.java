package io.gq.broker.queues;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.Leased;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.WorkStream;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.gq.proto.v1.WorkSettled;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates one Work stream. It reads no further request while many settlements await their result, or the worker does not read. */
final class WorkCall implements StreamObserver<WorkRequest>, WorkStream.Receiver {

    private static final int UNSETTLED_MAX = 32;

    private final QueueService queues;
    private final LargeCharge unwritten;
    private final Principal caller;
    private final ServerCallStreamObserver<WorkResponse> out;

    /** Used only by gRPC's callbacks, which do not overlap. */
    private @Nullable WorkStream stream;

    // Guarded by this.
    private int unsettled;
    private boolean reading;
    private boolean closed;

    WorkCall(QueueService queues, LargeCharge unwritten, Principal caller, ServerCallStreamObserver<WorkResponse> out) {
        this.queues = queues;
        this.unwritten = unwritten;
        this.caller = caller;
        this.out = out;
    }

    StreamObserver<WorkRequest> start() {
        out.disableAutoRequest();
        out.setOnCloseHandler(unwritten::close);
        out.setOnCancelHandler(() -> {
            unwritten.close();
            finish(null);
        });
        out.setOnReadyHandler(() -> {
            releaseIfWritten();
            read();
            if (stream != null) {
                stream.resume();
            }
        });
        read();
        return this;
    }

    @Override
    public void onNext(WorkRequest request) {
        synchronized (this) {
            if (closed) {
                return;
            }
            reading = false;
            unsettled += request.getSettleId() == 0 ? 0 : 1;
        }
        try {
            handle(request);
        } catch (RuntimeException e) {
            finish(ErrorMapping.toBrokerException(e));
        }
        read();
    }

    private void handle(WorkRequest request) {
        if (request.hasOpen() != (stream == null)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "The first request of a stream must have open set, and no other may.");
        }
        if (request.getSettleId() == 0 && request.getSettlementsCount() > 0) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "settle_id: 0 (expected: another number)");
        }
        if (stream == null) {
            stream = queues.subscribe(
                    caller,
                    request.getOpen().getQueue(),
                    QueueRequests.lease(request.getOpen()),
                    Duration.ofMillis(request.getOpen().getWaitMs()),
                    this);
            stream.resume(); // confirms it
        }
        if (request.getSettleId() != 0) {
            stream.settle(
                    request.getSettleId(),
                    QueueRequests.settlements(request.getSettlementsList()),
                    request.getDeferrable());
        }
        if (request.hasCredit()) {
            stream.credit(request.getCredit().getLimit(), request.getCredit().getClockMs());
        }
    }

    private synchronized void read() {
        if (!reading && !closed && unsettled < UNSETTLED_MAX && out.isReady()) {
            reading = true;
            out.request(1);
        }
    }

    @Override
    public void onError(Throwable failure) {
        finish(null);
    }

    @Override
    public void onCompleted() {
        finish(null);
    }

    private void finish(@Nullable BrokerException cause) {
        if (stream == null) {
            ended(cause);
        } else {
            stream.finish(cause);
        }
    }

    @Override
    public boolean isReady() {
        return out.isReady();
    }

    @Override
    public void send(WorkStream.@Nullable Delivery delivery, List<WorkStream.Settled> settled) {
        WorkResponse.Builder response = WorkResponse.newBuilder();
        if (delivery != null) {
            response.setLease(QueueResponses.lease(delivery.lease())).setLeasedAtMs(delivery.leasedAtMs());
        }
        for (WorkStream.Settled one : settled) {
            response.addSettled(
                    WorkSettled.newBuilder().setSettleId(one.id()).setResult(QueueResponses.settled(one.failures())));
        }
        out.onNext(response.build());
        if (delivery != null) {
            // Charged only now, because the stream is still ready before the write and could release it too early.
            unwritten.add(Leased.largeBytes(delivery.lease().records()));
            releaseIfWritten();
        }
        synchronized (this) {
            unsettled -= settled.size();
        }
        read();
    }

    @Override
    public void unreadable(BrokerException cause) {
        out.onNext(WorkResponse.newBuilder()
                .setReadError(ErrorMapping.toProto(cause))
                .build());
    }

    /** gRPC does not report the write of a message, but a ready stream has only a few kilobytes left to write. */
    private void releaseIfWritten() {
        if (out.isReady()) {
            unwritten.release();
        }
    }

    @Override
    public void ended(@Nullable BrokerException cause) {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        if (cause == null) {
            out.onCompleted();
        } else {
            out.onError(ErrorMapping.toStatus(cause));
        }
    }
}
