package io.gq.client.fake;

import com.google.protobuf.ByteString;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.gq.proto.v1.WorkSettled;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Leases records of partition 0 that a test has offered, and records the settlements. It redelivers nothing by itself,
 * so a test decides exactly what a worker receives.
 */
public final class FakeLeases {

    private final List<LeasedRecords> offered = new ArrayList<>();
    private final List<LeaseRequest> requests = new ArrayList<>();
    private final List<Settlement> settlements = new ArrayList<>();
    private final Set<Long> revoked = new HashSet<>();
    private final Set<SettlementKind> unanswered = EnumSet.noneOf(SettlementKind.class);
    private @Nullable StreamObserver<LeaseResponse> waiting;
    private boolean loseLease;
    private boolean streams;
    private final List<WorkRequest> streamed = new ArrayList<>();
    private @Nullable StreamObserver<WorkResponse> stream;

    /** Returns a record with a one-hour lease. */
    public static LeasedRecords.Builder record(long offset, Map<String, String> headers) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
        builder.append(
                0,
                null,
                null,
                headers.entrySet().stream()
                        .map(header ->
                                new RecordHeader(header.getKey(), StandardCharsets.UTF_8.encode(header.getValue())))
                        .toList());
        ByteBuffer batch = builder.build();
        batch.putLong(batch.position(), offset);
        return LeasedRecords.newBuilder()
                .setFromOffset(offset)
                .setToOffset(offset + 1)
                .setToken(1)
                .setLeaseMs(3_600_000)
                .setBatches(ByteString.copyFrom(batch));
    }

    public static LeasedRecords.Builder record(long offset) {
        return record(offset, Map.of());
    }

    /** Leases these records in one response, however many were requested. */
    public synchronized void offer(LeasedRecords.Builder... records) {
        Arrays.stream(records).forEach(record -> offered.add(record.build()));
        respond();
    }

    /** Rejects further settlements of a record with LEASE_LOST. */
    public synchronized void revoke(long offset) {
        revoked.add(offset);
    }

    public synchronized void loseNextLeaseResponse() {
        loseLease = true;
    }

    /** Loses the response to every request that has one of these kinds; none ends the losses. */
    public synchronized void loseSettleResponses(SettlementKind... kinds) {
        unanswered.clear();
        unanswered.addAll(List.of(kinds));
    }

    public synchronized List<LeaseRequest> requests() {
        return List.copyOf(requests);
    }

    public synchronized List<Settlement> settlements(SettlementKind kind) {
        return settlements.stream().filter(one -> one.getKind() == kind).toList();
    }

    public List<Long> offsets(SettlementKind kind) {
        return settlements(kind).stream()
                .flatMap(one ->
                        LongStream.range(one.getFromOffset(), one.getToOffset()).boxed())
                .toList();
    }

    /** Without this, streams are rejected as by a broker before 0.3.0. */
    public synchronized void acceptStreams() {
        streams = true;
    }

    /** The requests of all streams. */
    public synchronized List<WorkRequest> streamed() {
        return List.copyOf(streamed);
    }

    public synchronized void breakStream() {
        Objects.requireNonNull(stream).onError(Status.UNAVAILABLE.asRuntimeException());
        stream = null;
    }

    synchronized StreamObserver<WorkRequest> work(StreamObserver<WorkResponse> out) {
        if (!streams) {
            return ServerCalls.asyncUnimplementedStreamingCall(QueuesGrpc.getWorkMethod(), out);
        }
        stream = out;
        out.onNext(WorkResponse.getDefaultInstance());
        return new StreamObserver<>() {
            @Override
            public void onNext(WorkRequest request) {
                received(request, out);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {
                synchronized (FakeLeases.this) {
                    stream = null;
                    out.onCompleted();
                }
            }
        };
    }

    private synchronized void received(WorkRequest request, StreamObserver<WorkResponse> out) {
        streamed.add(request);
        if (request.getSettleId() != 0 && out.equals(stream)) {
            settlements.addAll(request.getSettlementsList());
            out.onNext(WorkResponse.newBuilder()
                    .addSettled(WorkSettled.newBuilder()
                            .setSettleId(request.getSettleId())
                            .setResult(result(request.getSettlementsList())))
                    .build());
        }
        respond();
    }

    synchronized void lease(LeaseRequest request, StreamObserver<LeaseResponse> out) {
        requests.add(request);
        waiting = out;
        respond();
    }

    private void respond() {
        if (stream != null && !offered.isEmpty()) {
            stream.onNext(WorkResponse.newBuilder()
                    .setLease(LeaseResponse.newBuilder().addAllRecords(offered))
                    .build());
            offered.clear();
        }
        if (waiting == null || offered.isEmpty()) {
            return;
        }
        if (loseLease) {
            waiting.onError(Status.UNAVAILABLE.asRuntimeException());
        } else {
            waiting.onNext(LeaseResponse.newBuilder().addAllRecords(offered).build());
            waiting.onCompleted();
        }
        loseLease = false;
        waiting = null;
        offered.clear();
    }

    synchronized void settle(SettleRequest request, StreamObserver<SettleResponse> out) {
        settlements.addAll(request.getSettlementsList());
        if (request.getSettlementsList().stream().anyMatch(one -> unanswered.contains(one.getKind()))) {
            out.onError(Status.UNAVAILABLE.asRuntimeException());
            return;
        }
        out.onNext(result(request.getSettlementsList()));
        out.onCompleted();
    }

    synchronized SettleResponse apply(List<Settlement> request) {
        settlements.addAll(request);
        return result(request);
    }

    private SettleResponse result(List<Settlement> request) {
        SettleResponse.Builder response = SettleResponse.newBuilder();
        for (Settlement one : request) {
            int index = response.getErrorsCount();
            var error = response.addErrorsBuilder();
            LongStream.range(one.getFromOffset(), one.getToOffset())
                    .filter(revoked::contains)
                    .forEach(offset -> {
                        error.mergeFrom(FakeCluster.wire(new BrokerException(ErrorCode.LEASE_LOST, "revoked")));
                        response.addLostBuilder()
                                .setSettlement(index)
                                .setFromOffset(offset)
                                .setToOffset(offset + 1);
                    });
        }
        return response.build();
    }
}
