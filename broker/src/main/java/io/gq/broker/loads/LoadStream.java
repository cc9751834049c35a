package io.gq.broker.loads;

import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.service.ByteBudget;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.LoadRecordsResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One stream of loaded records. It reads the next request only while few are pending, the byte budgets have room and the client takes its
 * responses. Responses are sent in request order, and the first failure ends the stream. Thread-safe.
 */
final class LoadStream implements StreamObserver<LoadRecordsRequest> {

    private static final int PENDING_MAX = 8;

    private record Pending(long endOffset, CompletableFuture<Void> committed) {}

    private final ServerCallStreamObserver<LoadRecordsResponse> out;
    private final List<ByteBudget> budgets;
    private final Function<LoadRecordsRequest, CompletableFuture<Void>> append;

    // Guarded by this.
    private final Deque<Pending> pending = new ArrayDeque<>();
    private boolean requested;
    private boolean waitingForRoom;
    private boolean halfClosed;
    private boolean closed;

    private LoadStream(
            ServerCallStreamObserver<LoadRecordsResponse> out,
            List<ByteBudget> budgets,
            Function<LoadRecordsRequest, CompletableFuture<Void>> append) {
        this.out = out;
        this.budgets = budgets;
        this.append = append;
    }

    /** Must be called before gRPC's call handler returns. */
    static LoadStream start(
            ServerCallStreamObserver<LoadRecordsResponse> out,
            List<ByteBudget> budgets,
            Function<LoadRecordsRequest, CompletableFuture<Void>> append) {
        LoadStream stream = new LoadStream(out, budgets, append);
        out.disableAutoRequest();
        out.setOnReadyHandler(stream::readMore);
        out.setOnCancelHandler(stream::abandon);
        stream.readMore();
        return stream;
    }

    @Override
    public void onNext(LoadRecordsRequest request) {
        int bytes = request.getSerializedSize();
        budgets.forEach(budget -> budget.charge(bytes));
        CompletableFuture<Void> committed =
                CompletableFuture.completedFuture(request).thenCompose(append);
        synchronized (this) {
            pending.add(new Pending(request.getEndOffset(), committed));
            requested = false;
        }
        Completions.whenDone(committed, (done, failure) -> {
            budgets.forEach(budget -> budget.release(bytes));
            respond();
            readMore();
        });
        readMore();
    }

    @Override
    public void onError(Throwable failure) {
        abandon();
    }

    @Override
    public synchronized void onCompleted() {
        halfClosed = true;
        respond();
    }

    private synchronized void abandon() {
        closed = true;
    }

    private synchronized void respond() {
        while (!closed && !pending.isEmpty() && pending.getFirst().committed().isDone()) {
            Pending first = pending.removeFirst();
            Throwable failure = first.committed().handle((done, cause) -> cause).join();
            if (failure == null) {
                out.onNext(LoadRecordsResponse.newBuilder()
                        .setEndOffset(first.endOffset())
                        .build());
            } else {
                closed = true;
                out.onError(ErrorMapping.toStatus(failure));
            }
        }
        if (!closed && halfClosed && pending.isEmpty()) {
            closed = true;
            out.onCompleted();
        }
    }

    private void readMore() {
        ByteBudget full;
        synchronized (this) {
            if (closed || requested || waitingForRoom || pending.size() >= PENDING_MAX || !out.isReady()) {
                return;
            }
            full = budgets.stream()
                    .filter(budget -> !budget.hasRoom())
                    .findFirst()
                    .orElse(null);
            if (full == null) {
                requested = true;
                out.request(1);
                return;
            }
            waitingForRoom = true;
        }
        full.whenRoom(() -> {
            synchronized (this) {
                waitingForRoom = false;
            }
            readMore();
        });
    }
}
