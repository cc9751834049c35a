package io.gq.client.queue;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.BrokerConnection;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.core.ErrorCode;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.WorkCredit;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.gq.proto.v1.WorkSettled;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A worker's stream to one broker, which carries its credit, the records leased against it, and its settlements. Thread-safe. */
final class CreditStream {

    /** Called on the client's loop, without the stream's monitor. */
    interface Listener {
        /** @param leasedAt the leases began no earlier */
        void delivered(CreditStream stream, LeaseResponse lease, long leasedAt);

        /** A partition cannot read its next records from the object store. The stream continues. */
        void unreadable(GqException cause);

        /** The credit lapses unless it is granted again now. */
        void lapsing(CreditStream stream);

        /** Called once, last; without a failure if the stream was finished and nothing was lost. */
        void ended(CreditStream stream, @Nullable GqException failure);
    }

    private record Unconfirmed(CompletableFuture<SettleResponse> response, long sentAt) {}

    private static final Duration CHECK = Duration.ofSeconds(1);
    private static final Duration REDUCE_AFTER = Duration.ofMillis(250);

    final int node;
    final BrokerAddress address;

    private final QueueSource source;
    private final LeaseRequest open;
    private final Listener listener;
    private final long startedAt;
    private final Map<Long, Unconfirmed> unconfirmed = new HashMap<>();

    /** For each partition that the broker may have leased from, the token of the last lease received, or 0. */
    private final Map<Integer, Long> lastTokens = new HashMap<>();

    private @Nullable ClientCall<WorkRequest, WorkResponse> call;
    private Scheduler.Cancellable checks = () -> {};
    private long limit;
    private long received;
    private long creditedAt;
    private long heardAt;
    private long settleIds;
    private boolean wanted;
    private boolean confirmed;
    private boolean finishing;
    private long finishedAt;
    private boolean ended;

    /** gRPC throws if a call is used between its cancellation and the callback that ends this stream. */
    private boolean cancelled;

    CreditStream(QueueSource source, int node, BrokerAddress address, LeaseRequest open, Listener listener) {
        this.source = source;
        this.node = node;
        this.address = address;
        this.open = open;
        this.listener = listener;
        this.startedAt = source.now();
        this.creditedAt = startedAt;
        this.heardAt = startedAt;
    }

    synchronized void start() {
        checks = source.runtime().loop().every(CHECK, this::check);
        Futures.whenDone(
                source.runtime().connections().to(address),
                (connection, failure) -> onLoop(() -> {
                    if (connection == null) {
                        end(Errors.fromCall("connect to " + address, Objects.requireNonNull(failure)));
                    } else {
                        connected(connection);
                    }
                }));
    }

    private synchronized void connected(BrokerConnection connection) {
        if (finishing || ended) {
            return;
        }
        call = connection.channel().newCall(QueuesGrpc.getWorkMethod(), CallOptions.DEFAULT);
        call.start(new Responses(), new Metadata());
        call.request(Integer.MAX_VALUE); // the credit bounds what arrives
        heardAt = source.now();
        call.sendMessage(
                WorkRequest.newBuilder().setOpen(open).setCredit(credit()).build());
    }

    long number() {
        return open.getCall();
    }

    /** Whether the broker has accepted the stream. */
    synchronized boolean confirmed() {
        return confirmed;
    }

    /** See {@link #lastTokens}. Final once the stream has ended. */
    synchronized Map<Integer, Long> lastTokens() {
        return Map.copyOf(lastTokens);
    }

    /**
     * Keeps about this much credit with the broker. A message costs the same whatever it changes, so small differences are left, and
     * recent credit is not reduced: what a worker wants swings with every record that it takes.
     */
    synchronized void grant(int records) {
        wanted = true;
        long outstanding = limit - received;
        boolean excessive = outstanding > 2L * records && source.now() - creditedAt >= REDUCE_AFTER.toNanos();
        if (outstanding <= records / 2 || excessive) {
            limit = received + records;
            sendCredit();
        }
    }

    /** Withdraws the credit unless it was granted again since the last delivery or lapse, and otherwise keeps it from lapsing. */
    synchronized void review() {
        if (!wanted && limit > received) {
            limit = received;
            sendCredit();
        } else if (limit > received && isLapsing(source.now())) {
            sendCredit();
        }
    }

    private boolean isLapsing(long now) {
        return now - creditedAt >= TimeUnit.MILLISECONDS.toNanos(open.getWaitMs()) / 2;
    }

    private void sendCredit() {
        if (call != null && !finishing && !cancelled && !ended) {
            call.sendMessage(WorkRequest.newBuilder().setCredit(credit()).build());
        }
    }

    private WorkCredit credit() {
        creditedAt = source.now();
        notePartitions();
        return WorkCredit.newBuilder()
                .setLimit(limit)
                .setClockMs(TimeUnit.NANOSECONDS.toMillis(creditedAt - startedAt))
                .build();
    }

    private void notePartitions() {
        source.ledBy(node).forEach(partition -> lastTokens.putIfAbsent(partition, 0L));
    }

    /** Returns null if the stream cannot carry settlements now. The result completes on the client's loop. */
    synchronized @Nullable CompletableFuture<SettleResponse> settle(List<Settlement> settlements, boolean deferrable) {
        if (call == null || !confirmed || finishing || cancelled || ended) {
            return null;
        }
        CompletableFuture<SettleResponse> response = new CompletableFuture<>();
        unconfirmed.put(++settleIds, new Unconfirmed(response, source.now()));
        call.sendMessage(WorkRequest.newBuilder()
                .setSettleId(settleIds)
                .addAllSettlements(settlements)
                .setDeferrable(deferrable)
                .build());
        return response;
    }

    /** Ends the stream once the broker has sent what is on its way. */
    synchronized void finish() {
        if (finishing || ended) {
            return;
        }
        finishing = true;
        finishedAt = source.now();
        if (call == null) {
            onLoop(() -> end(null));
        } else if (!cancelled) {
            call.halfClose();
        }
    }

    /** Ends a stream whose broker does not respond, and sends an empty request on a quiet one to find that out. */
    private void check() {
        boolean lapsing;
        synchronized (this) {
            long now = source.now();
            long timeoutNs = source.runtime().config().requestTimeout().toNanos();
            if (call == null || cancelled || ended) {
                return;
            }
            if ((!confirmed && now - heardAt > timeoutNs)
                    || (finishing && now - finishedAt > timeoutNs)
                    || unconfirmed.values().stream().anyMatch(one -> now - one.sentAt() > timeoutNs)) {
                cancelled = true;
                call.cancel("the broker did not respond in time", null);
                return;
            }
            notePartitions();
            lapsing = !finishing && limit > received && isLapsing(now);
            if (lapsing) {
                wanted = false;
                if (unconfirmed.isEmpty() && now - heardAt > CHECK.toNanos()) {
                    var unused = settle(List.of(), false);
                }
            }
        }
        if (lapsing) {
            listener.lapsing(this);
        }
    }

    private void responded(WorkResponse response) {
        synchronized (this) {
            confirmed = true;
            heardAt = source.now();
            for (LeasedRecords leased : response.getLease().getRecordsList()) {
                received += leased.getToOffset() - leased.getFromOffset();
                lastTokens.merge(leased.getPartition(), leased.getToken(), Math::max);
                wanted = false;
            }
        }
        if (response.hasLease()) {
            listener.delivered(
                    this, response.getLease(), startedAt + TimeUnit.MILLISECONDS.toNanos(response.getLeasedAtMs()));
        }
        if (response.hasReadError()) {
            listener.unreadable(Errors.fromWire(response.getReadError()));
        }
        for (WorkSettled settled : response.getSettledList()) {
            Unconfirmed request;
            synchronized (this) {
                request = unconfirmed.remove(settled.getSettleId());
            }
            if (request != null) {
                request.response().complete(settled.getResult());
            }
        }
    }

    private void closed(Status status, Metadata trailers) {
        boolean finished;
        synchronized (this) {
            finished = finishing && status.isOk();
        }
        Status shown = status.isOk() ? Status.UNAVAILABLE.withDescription("closed by the broker") : status;
        end(finished ? null : Errors.fromCall("work stream to " + address, shown.asRuntimeException(trailers)));
    }

    private void end(@Nullable GqException failure) {
        List<Unconfirmed> lost;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            checks.cancel();
            if (call != null) {
                notePartitions();
            }
            lost = List.copyOf(unconfirmed.values());
            unconfirmed.clear();
        }
        for (Unconfirmed request : lost) {
            request.response()
                    .completeExceptionally(new GqException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "The stream to " + address + " ended before it confirmed the settlement.",
                            failure));
        }
        listener.ended(this, failure);
    }

    private void onLoop(Runnable task) {
        source.runtime().loop().execute(task);
    }

    private final class Responses extends ClientCall.Listener<WorkResponse> {
        @Override
        public void onMessage(WorkResponse response) {
            onLoop(() -> responded(response));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            onLoop(() -> closed(status, trailers));
        }
    }
}
