package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.time.Scheduler.Cancellable;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the coordinator of a group or transactional id, which is the leader of its shard, and retries transient failures. Results complete on
 * the client's loop, or fail with {@link GqException}. Thread-safe.
 */
public final class CoordinatorCalls {

    private static final PartitionView NONE = new PartitionView(0, 0, List.of());

    private final ClientRuntime runtime;
    private final String kind;
    private final String key;

    /** @param kind what the key names, for messages */
    public CoordinatorCalls(ClientRuntime runtime, String kind, String key) {
        this.runtime = runtime;
        this.kind = kind;
        this.key = key;
    }

    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return call(method, request, timeout, runtime.config().requestTimeout());
    }

    /** @param attempt the timeout of each attempt */
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Duration timeout, Duration attempt) {
        return call(method, request, timeout, attempt, failure -> {});
    }

    /** @param onSendFailure receives the failure of each request that was sent, which excludes failures to connect */
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method,
            Q request,
            Duration timeout,
            Duration attempt,
            Consumer<GqException> onSendFailure) {
        Attempts<Q, R> attempts = new Attempts<>(method, request, timeout, attempt, onSendFailure);
        runtime.loop().execute(attempts::next);
        return attempts.result;
    }

    private Optional<BrokerAddress> coordinator() {
        ClusterView view = runtime.metadata().view();
        TopicView topic = view.topics().get(CoordinatorTopic.NAME);
        runtime.metadata().track(CoordinatorTopic.NAME);
        if (topic == null) {
            runtime.metadata().requestRefresh();
            List<BrokerAddress> any = runtime.metadata().anyBroker().candidates(); // it makes the topic
            return Optional.of(any.get(0));
        }
        return shard().flatMap(known -> view.address(known.leader()));
    }

    private Optional<PartitionView> shard() {
        ClusterView view = runtime.metadata().view();
        TopicView topic = view.topics().get(CoordinatorTopic.NAME);
        return topic == null
                ? Optional.empty()
                : view.partition(new TopicPartition(
                        CoordinatorTopic.NAME,
                        CoordinatorTopic.shardOf(key, topic.partitions().size())));
    }

    /** All on the client's loop. */
    private final class Attempts<Q, R> {

        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final Duration attempt;
        private final Consumer<GqException> onSendFailure;
        private final long deadline;
        private final Backoff backoff = runtime.newBackoff();
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final Runnable news = this::look;
        private @Nullable CompletableFuture<R> underWay;
        private @Nullable Cancellable waiting;
        private Optional<PartitionView> tried = Optional.empty();

        Attempts(
                MethodDescriptor<Q, R> method,
                Q request,
                Duration timeout,
                Duration attempt,
                Consumer<GqException> onSendFailure) {
            this.method = method;
            this.request = request;
            this.attempt = attempt;
            this.onSendFailure = onSendFailure;
            this.deadline = now() + timeout.toNanos();
            Futures.whenDone(result, (value, failure) -> {
                if (result.isCancelled()) {
                    runtime.loop().execute(this::breakOff);
                }
            });
        }

        private void breakOff() {
            CompletableFuture<R> call = underWay;
            if (call != null) {
                call.cancel(false);
            }
        }

        void next() {
            if (result.isDone()) {
                return;
            }
            tried = shard();
            BrokerAddress address = coordinator().orElse(null);
            if (address == null) {
                failed(new GqException(ErrorCode.LEADER_NOT_AVAILABLE, kind + " " + key + " has no known coordinator"));
                return;
            }
            Futures.whenDone(
                    runtime.connections().to(address),
                    (connection, failure) -> runtime.loop().execute(() -> {
                        if (connection != null) {
                            send(connection);
                        } else if (failure != null) {
                            failed(Errors.fromCall("connect to " + address, failure));
                        }
                    }));
        }

        private void send(BrokerConnection connection) {
            if (result.isDone()) {
                return;
            }
            long left = Math.max(1_000_000, Math.min(deadline - now(), attempt.toNanos()));
            CompletableFuture<R> call = Calls.unary(connection.channel(), method, request, Duration.ofNanos(left));
            underWay = call;
            Futures.whenDone(
                    call,
                    (answer, failure) -> runtime.loop().execute(() -> {
                        if (failure == null) {
                            result.complete(answer);
                        } else if (!call.isCancelled()) {
                            GqException reason = Errors.fromCall(
                                    method.getBareMethodName() + " at " + connection.address(), failure);
                            onSendFailure.accept(reason);
                            failed(reason);
                        }
                    }));
        }

        private void failed(GqException reason) {
            boolean passes =
                    reason.retriable() || reason.outcomeUnknown() || reason.code() == ErrorCode.BROKER_UNAVAILABLE;
            long wait = Math.max(backoff.nextNanos(), reason.retryAfter().toNanos());
            if (!passes || deadline - now() <= wait) {
                result.completeExceptionally(passes ? reason.atDeadline() : reason);
                return;
            }
            runtime.metadata().requestRefresh();
            waiting = runtime.loop().after(Duration.ofNanos(wait), this::again);
            runtime.metadata().listen(news);
        }

        /** Metadata changed: a new coordinator need not wait for the next try. */
        private void look() {
            PartitionView now = shard().orElse(NONE);
            boolean same = tried.filter(then -> then.leader() == now.leader() && then.term() == now.term())
                    .isPresent();
            if (now.leader() != 0 && !same) {
                backoff.reset();
                again();
            }
        }

        private void again() {
            Cancellable timer = waiting;
            waiting = null;
            runtime.metadata().unlisten(news);
            if (timer != null) {
                timer.cancel();
                next();
            }
        }

        private long now() {
            return runtime.outside().nanoTime().getAsLong();
        }
    }
}
