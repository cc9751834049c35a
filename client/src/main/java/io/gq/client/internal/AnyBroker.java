package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.MetadataStatus;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.MetadataResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls that any broker can answer: asked of one after the other until one answers, the deadline passes or the refusal is final.
 * Safe for use by many threads.
 */
public final class AnyBroker {

    /** Names a topic that cannot exist, because an empty list would return all topics. */
    public static final MetadataRequest BROKERS_ONLY = MetadataRequest.newBuilder()
            .addTopics(TopicPartition.CONTROLLER.topic())
            .build();

    private final Connections connections;
    private final Supplier<ClusterView> view;
    private final List<BrokerAddress> bootstrap;
    private final Retries retries;
    private final AtomicInteger next;
    private volatile List<BrokerAddress> fallback = List.of();
    private long fallbackVersion;

    /** What a retry loop needs. */
    public record Retries(Scheduler scheduler, LongSupplier nanoTime, Supplier<Backoff> backoffs) {}

    /**
     * How a call is retried.
     *
     * @param total from the call to its last failure
     * @param attempt the longest one broker is waited for
     */
    public record Limits(Duration total, Duration attempt) {}

    /**
     * What came back.
     *
     * @param uncertain an earlier attempt of this call may have taken effect
     */
    public record Reply<R>(R value, boolean uncertain) {}

    /** The last failure, and whether an attempt of this call may have taken effect. */
    public static final class CallFailed extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final GqException reason;
        private final boolean uncertain;

        CallFailed(GqException reason, boolean uncertain) {
            super(reason);
            this.reason = reason;
            this.uncertain = uncertain;
        }

        public GqException reason() {
            return reason;
        }

        public boolean uncertain() {
            return uncertain;
        }

        /** Whether an earlier attempt, whose response was lost, explains why the object of a deletion is missing or replaced. */
        public boolean deletedEarlier(ErrorCode missing) {
            return uncertain && (reason.code() == missing || reason.code() == ErrorCode.CONFLICT);
        }
    }

    AnyBroker(
            Connections connections,
            Supplier<ClusterView> view,
            List<BrokerAddress> bootstrap,
            int firstBroker,
            Retries retries) {
        this.connections = connections;
        this.view = view;
        this.bootstrap = bootstrap;
        this.next = new AtomicInteger(firstBroker);
        this.retries = retries;
    }

    /** Keeps the response's brokers as a last resort, for a client that uses no topic and so knows only its bootstrap addresses. */
    public synchronized void remember(MetadataResponse response) {
        if (response.getImageVersion() < fallbackVersion) {
            return; // a broker that restarts replays old images, whose brokers may all be gone
        }
        fallbackVersion = response.getImageVersion();
        fallback = response.getBrokersList().stream()
                .flatMap(broker -> ClusterView.address(broker.getEndpoint()).stream())
                .toList();
    }

    /** Makes a call and waits for its response. */
    public <Q, R> R await(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        try {
            return awaitReply(method, request, timeout).value();
        } catch (CallFailed e) {
            throw e.reason();
        }
    }

    /** As {@link #await}, but a response that the test rejects counts as one from a broker that cannot reach the controller. */
    public <Q, R> R awaitConfirmed(MethodDescriptor<Q, R> method, Q request, Predicate<R> confirmed, Duration timeout) {
        Function<R, @Nullable GqException> refusal = response -> confirmed.test(response)
                ? null
                : new GqException(
                        ErrorCode.NOT_READY,
                        String.valueOf(MetadataStatus.unconfirmed().getMessage()));
        try {
            return awaitReply(method, request, refusal, timeout).value();
        } catch (CallFailed e) {
            throw e.reason();
        }
    }

    /** As {@link #await}, but the reply or the {@link CallFailed} reports whether an earlier attempt may have taken effect. */
    public <Q, R> Reply<R> awaitReply(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return awaitReply(method, request, answer -> null, timeout);
    }

    private <Q, R> Reply<R> awaitReply(
            MethodDescriptor<Q, R> method, Q request, Function<R, @Nullable GqException> refusal, Duration timeout) {
        try {
            return call(method, request, refusal, new Limits(timeout, timeout)).get();
        } catch (ExecutionException e) {
            Throwable cause = Errors.unwrap(e);
            throw cause instanceof CallFailed failed
                    ? failed
                    : Errors.fromCall(String.valueOf(method.getBareMethodName()), cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.OUTCOME_UNKNOWN, method.getBareMethodName() + ": interrupted", e);
        }
    }

    /** Every address known, each once, another first each time; those that just failed come last. */
    public List<BrokerAddress> candidates() {
        ClusterView now = view.get();
        Set<BrokerAddress> known = new LinkedHashSet<>();
        now.brokers().entrySet().stream()
                .filter(e -> now.alive().contains(e.getKey()))
                .forEach(e -> known.add(e.getValue()));
        known.addAll(now.brokers().values());
        if (known.isEmpty()) {
            known.addAll(bootstrap);
        }
        List<BrokerAddress> good = new ArrayList<>();
        List<BrokerAddress> doubtful = new ArrayList<>();
        known.forEach(a -> (connections.promising(a) ? good : doubtful).add(a));
        if (!good.isEmpty()) {
            Collections.rotate(good, -Math.floorMod(next.getAndIncrement(), good.size()));
        }
        bootstrap.stream().filter(a -> !known.contains(a)).forEach(doubtful::add);
        fallback.stream()
                .filter(a -> !known.contains(a) && !bootstrap.contains(a))
                .forEach(a -> (now.brokers().isEmpty() && connections.promising(a) ? good : doubtful).add(a));
        good.addAll(doubtful);
        return good;
    }

    /**
     * Repeats the call at other brokers while its failures are retriable, or leave the outcome open, inside the limits: the call
     * must bear being made twice.
     *
     * @param refusal the error an answer carries inside, or null
     * @return fails with {@link CallFailed}
     */
    public <Q, R> CompletableFuture<Reply<R>> call(
            MethodDescriptor<Q, R> method, Q request, Function<R, @Nullable GqException> refusal, Limits limits) {
        Attempts<Q, R> attempts = new Attempts<>(method, request, refusal, limits);
        attempts.next();
        return attempts.result;
    }

    private final class Attempts<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final Function<R, @Nullable GqException> refusal;
        private final Limits limits;
        private final long deadline;
        private final Backoff backoff = retries.backoffs().get();
        private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
        private List<BrokerAddress> round = List.of();
        private int at;
        private int attempts;
        private boolean uncertain;
        private @Nullable GqException notReady;

        Attempts(MethodDescriptor<Q, R> method, Q request, Function<R, @Nullable GqException> refusal, Limits limits) {
            this.method = method;
            this.request = request;
            this.refusal = refusal;
            this.limits = limits;
            this.deadline = retries.nanoTime().getAsLong() + limits.total().toNanos();
        }

        /** One attempt; only one is under way at a time, so the fields need no lock. */
        void next() {
            if (at >= round.size()) {
                round = candidates();
                at = 0;
            }
            BrokerAddress address = round.get(at++);
            attempts++;
            Futures.whenDone(connections.to(address), (connection, failure) -> {
                if (failure != null) {
                    failed(Errors.fromCall("connect to " + address, failure), false);
                } else {
                    send(connection);
                }
            });
        }

        private void send(BrokerConnection connection) {
            long left = deadline - retries.nanoTime().getAsLong();
            if (left <= 0) {
                failed(tooLate(connection), uncertain);
                return;
            }
            Duration timeout = Duration.ofNanos(
                    Math.max(1_000_000, Math.min(left, limits.attempt().toNanos())));
            Futures.whenDone(Calls.unary(connection.channel(), method, request, timeout), (answer, failure) -> {
                if (failure != null) {
                    String where = method.getBareMethodName() + " at " + connection.address();
                    GqException reason = Errors.fromCall(where, failure);
                    boolean cutOff = reason.code() == ErrorCode.BROKER_UNAVAILABLE;
                    noteIfNotReady(connection, reason);
                    failed(reason, reason.outcomeUnknown() || cutOff);
                    return;
                }
                GqException reason = refusal.apply(answer);
                if (reason == null) {
                    result.complete(new Reply<>(answer, uncertain));
                } else {
                    noteIfNotReady(connection, reason);
                    failed(reason, reason.outcomeUnknown());
                }
            });
        }

        private GqException tooLate(BrokerConnection connection) {
            return new GqException(
                    ErrorCode.TIMEOUT,
                    method.getBareMethodName() + " at " + connection.address() + ": the timeout of "
                            + limits.total().toMillis() + " ms ended before the request was sent",
                    !uncertain,
                    uncertain,
                    uncertain ? ErrorCode.TIMEOUT.hint() : "connecting took too long; try again, or raise the timeout",
                    Duration.ZERO,
                    null);
        }

        /** A client that uses no topic may know only this broker, which can still name the others. */
        private void noteIfNotReady(BrokerConnection connection, GqException reason) {
            if (reason.code() != ErrorCode.NOT_READY) {
                return;
            }
            if (notReady == null && fallback.isEmpty() && view.get().brokers().isEmpty()) {
                CompletableFuture<?> unused = Calls.unary(
                                connection.channel(), BrokerGrpc.getMetadataMethod(), BROKERS_ONLY, limits.attempt())
                        .thenAccept(AnyBroker.this::remember);
            }
            notReady = reason;
        }

        /** The last attempt often fails for a lesser reason, such as a broker that is down or the deadline itself. */
        private GqException explained(GqException last) {
            boolean down = last.code() == ErrorCode.BROKER_UNAVAILABLE;
            if (down && notReady == null && !uncertain && attempts < round.size()) {
                return Errors.withTimeoutHint(
                        last.getMessage() + "; the timeout of " + limits.total().toMillis()
                                + " ms ended before the other addresses were tried",
                        last.getCause());
            }
            if (notReady == null || last.code() == ErrorCode.NOT_READY) {
                return last;
            }
            GqException cause = down ? notReady : last;
            return new GqException(
                    cause.code(),
                    cause.getMessage() + " (another attempt: " + (down ? last : notReady).getMessage() + ")",
                    last.retriable(),
                    last.outcomeUnknown(),
                    cause.hint(),
                    last.retryAfter(),
                    last.getCause());
        }

        private void failed(GqException reason, boolean mayHaveHappened) {
            uncertain |= mayHaveHappened;
            long wait = at < round.size() && !reason.retriable() ? 0 : wait(reason);
            boolean again = reason.retriable() || mayHaveHappened || passing(reason);
            long left = deadline - retries.nanoTime().getAsLong();
            if (!again || left <= wait) {
                result.completeExceptionally(
                        new CallFailed(again ? explained(reason).atDeadline() : reason, uncertain));
            } else {
                retries.scheduler().after(Duration.ofNanos(wait), this::next);
            }
        }

        /** Another broker at once, where only this one is out of reach; else after a pause. */
        private long wait(GqException reason) {
            if (reason.code() == ErrorCode.BROKER_UNAVAILABLE && at < round.size()) {
                return 0;
            }
            return Math.max(backoff.nextNanos(), reason.retryAfter().toNanos());
        }

        /**
         * Neither a wrong address among good ones nor a broker that does not know the call yet, among upgraded ones, ends it while there are
         * others to ask.
         */
        private boolean passing(GqException reason) {
            return at < round.size()
                    && (reason.code() == ErrorCode.CLUSTER_MISMATCH || reason.code() == ErrorCode.UNSUPPORTED_VERSION);
        }
    }
}
