package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.WorkCredit;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.gq.proto.v1.WorkSettled;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Leases against credit, and settles, on a {@code Work} stream to one leader at a time. */
final class StreamConnection implements Connection {

    private static final Duration WAIT = Duration.ofSeconds(2);
    private static final int CREDIT_MS = 5_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Router router;
    private final Stage stage;
    private final Topic topic;
    private final LeaseRequest request;
    private final boolean deferrable;
    private final Deque<Leases> received = new ArrayDeque<>();
    private final Map<Integer, Long> lastTokens = new TreeMap<>();
    private Client.@Nullable Stream<WorkRequest, WorkResponse> stream;
    private long number;
    private long offsetsReceived;
    private long creditLimit;
    private long settleId;

    StreamConnection(Router router, Topic topic, LeaseRequest request) {
        this.router = router;
        this.stage = router.stage();
        this.topic = topic;
        this.request = request;
        this.deferrable = stage.random().nextBoolean();
    }

    @Override
    public Leases lease() {
        if (received.isEmpty()) {
            if (stream == null) {
                router.onceAtLeader(topic.anyPartition(stage.random()), this::open);
            }
            creditLimit = offsetsReceived + request.getRecordsMax();
            send(WorkRequest.newBuilder().setCredit(credit()));
            if (next(WAIT).isEmpty() && Draw.oneIn(stage.random(), 2)) {
                close(); // the records may be at another leader
            }
        }
        return received.isEmpty()
                ? new Leases(LeaseResponse.getDefaultInstance(), stage.nanoTime())
                : received.remove();
    }

    private WorkResponse open(int node) {
        number = stage.random().nextLong(1, Long.MAX_VALUE);
        offsetsReceived = 0;
        creditLimit = 0;
        topic.partitions().forEach(partition -> lastTokens.put(partition.partition(), 0L));
        stream = router.client().open(node, QueuesGrpc.getWorkMethod());
        send(WorkRequest.newBuilder()
                .setOpen(request.toBuilder().setCall(number).setWaitMs(CREDIT_MS))
                .setCredit(credit()));
        return nextOrFail();
    }

    private WorkCredit credit() {
        return WorkCredit.newBuilder()
                .setLimit(creditLimit)
                .setClockMs(stage.nanoTime() / NANOS_PER_MILLI)
                .build();
    }

    @Override
    public SettleResponse settle(TopicPartition partition, List<Settlement> settlements) {
        if (stream == null) {
            return UnaryConnection.settle(router, partition, settlements);
        }
        send(WorkRequest.newBuilder()
                .setSettleId(++settleId)
                .addAllSettlements(settlements)
                .setDeferrable(deferrable));
        while (true) {
            for (WorkSettled settled : nextOrFail().getSettledList()) {
                if (settled.getSettleId() == settleId) {
                    return settled.getResult();
                }
            }
        }
    }

    private void send(WorkRequest.Builder message) {
        Objects.requireNonNull(stream).send(message.build());
    }

    private WorkResponse nextOrFail() {
        Optional<WorkResponse> response = next(Router.ATTEMPT);
        if (response.isEmpty()) {
            close();
            throw CallFailure.of(ErrorCode.TIMEOUT, "The work stream is unresponsive.");
        }
        return response.get();
    }

    private Optional<WorkResponse> next(Duration timeout) {
        Optional<WorkResponse> response;
        try {
            response = Objects.requireNonNull(stream).next(timeout);
        } catch (StatusRuntimeException e) {
            CallFailure failure = CallFailure.of(e);
            failure.expect();
            stage.reached("queue: work stream broke");
            close();
            throw CallFailure.of(ErrorCode.OUTCOME_UNKNOWN, "The work stream ended with " + failure.getMessage());
        }
        response.filter(WorkResponse::hasLease).ifPresent(this::take);
        return response;
    }

    private void take(WorkResponse response) {
        for (LeasedRecords leased : response.getLease().getRecordsList()) {
            offsetsReceived += leased.getToOffset() - leased.getFromOffset();
            long last = lastTokens.get(leased.getPartition());
            require(leased.getToken() >= last, "A work stream delivered token %s after %s.", leased.getToken(), last);
            lastTokens.put(leased.getPartition(), leased.getToken());
        }
        require(
                offsetsReceived <= creditLimit,
                "A work stream leased %s offsets on a credit of %s.",
                offsetsReceived,
                creditLimit);
        received.add(new Leases(response.getLease(), response.getLeasedAtMs() * NANOS_PER_MILLI));
    }

    /** Cancels the stream, and releases the leases that may have been in flight on it. */
    @Override
    public void close() {
        if (stream == null) {
            return;
        }
        stream.close();
        stream = null;
        lastTokens.forEach((partition, token) -> {
            Settlement release = Settlement.newBuilder()
                    .setKind(SettlementKind.SETTLEMENT_KIND_UNRECEIVED_AFTER)
                    .setPartition(partition)
                    .setFromOffset(token)
                    .setToOffset(token + 1)
                    .setToken(number)
                    .build();
            try {
                UnaryConnection.settle(router, topic.partition(partition), List.of(release));
            } catch (CallFailure e) {
                e.expect(); // the leases expire instead
            }
        });
    }
}
