package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.Identity;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls about a topic that the leaders of its partitions answer; again while there is none, until the time is over. Safe for use by many threads. */
public final class LeaderCalls {

    private final ClientRuntime runtime;
    private final String topic;
    private final Duration timeout;

    public LeaderCalls(ClientRuntime runtime, String topic, Duration timeout) {
        this.runtime = runtime;
        this.topic = topic;
        this.timeout = timeout;
    }

    /**
     * Asks every leader until each partition was answered for. The request must be safe to repeat.
     *
     * @param partitions those that an answer speaks of
     */
    public <Q, R> List<R> all(MethodDescriptor<Q, R> method, Q request, Function<R, List<Integer>> partitions) {
        return runtime.retry(timeout, LeaderCalls::mayRepeat, () -> {
            TopicView view = view();
            TreeMap<Integer, BrokerAddress> leaders = new TreeMap<>();
            for (PartitionView partition : view.partitions()) {
                runtime.metadata()
                        .view()
                        .address(partition.leader())
                        .ifPresent(address -> leaders.put(partition.leader(), address));
            }
            List<CompletableFuture<R>> calls = leaders.values().stream()
                    .map(leader -> at(
                            runtime, leader, method, request, runtime.config().requestTimeout()))
                    .toList();
            List<R> answers = new ArrayList<>();
            Set<Integer> told = new HashSet<>();
            for (CompletableFuture<R> call : calls) {
                R answer = Futures.join(call, String.valueOf(method.getBareMethodName()));
                answers.add(answer);
                told.addAll(partitions.apply(answer));
            }
            if (!IntStream.range(0, view.partitions().size()).allMatch(told::contains)) {
                throw new GqException(
                        ErrorCode.LEADER_NOT_AVAILABLE, "topic " + topic + ": not all of its partitions have a leader");
            }
            return answers;
        });
    }

    /**
     * Asks each broker that leads a partition once. Fails unless every partition has a leader.
     *
     * @param request for the partitions that a broker leads; it must reject the request if it does not
     */
    public <Q, R> List<R> everyLeader(MethodDescriptor<Q, R> method, Function<List<Integer>, Q> request) {
        return runtime.retry(timeout, LeaderCalls::mayRepeat, () -> {
            TopicView view = Futures.join(runtime.metadata().topicNow(topic, timeout), "metadata of " + topic);
            Map<BrokerAddress, List<Integer>> led = new LinkedHashMap<>();
            for (int partition = 0; partition < view.partitions().size(); partition++) {
                BrokerAddress leader = runtime.metadata()
                        .view()
                        .address(view.partitions().get(partition).leader())
                        .orElseThrow(() -> new GqException(
                                ErrorCode.LEADER_NOT_AVAILABLE, "Not all partitions of " + topic + " have a leader."));
                led.computeIfAbsent(leader, address -> new ArrayList<>()).add(partition);
            }
            List<CompletableFuture<R>> calls = led.entrySet().stream()
                    .map(leader -> at(
                            runtime,
                            leader.getKey(),
                            method,
                            request.apply(leader.getValue()),
                            runtime.config().requestTimeout()))
                    .toList();
            List<R> responses = calls.stream()
                    .map(call -> Futures.join(call, String.valueOf(method.getBareMethodName())))
                    .toList();
            // A broker before 0.5.0 that has lost a partition meanwhile responds without it.
            TopicView after = Futures.join(runtime.metadata().topicNow(topic, timeout), "metadata of " + topic);
            if (!leaders(after).equals(leaders(view))) {
                throw new GqException(ErrorCode.LEADER_NOT_AVAILABLE, "The leaders of " + topic + " have changed.");
            }
            return responses;
        });
    }

    private static List<Integer> leaders(TopicView view) {
        return view.partitions().stream().map(PartitionView::leader).toList();
    }

    /** Asks the leader of a partition. */
    public <Q, R> R one(int partition, MethodDescriptor<Q, R> method, Q request) {
        return one(partition, method, request, runtime.config().requestTimeout(), GqException::retriable);
    }

    /** Like {@link #one}, for a request that is safe to repeat after a late or lost response. */
    public <Q, R> R repeatable(int partition, MethodDescriptor<Q, R> method, Q request) {
        return one(partition, method, request, runtime.config().requestTimeout(), LeaderCalls::mayRepeat);
    }

    /** Like {@link #one}, for a request that scans a partition or must not be repeated, and so gets the whole timeout. */
    public <Q, R> R slow(int partition, MethodDescriptor<Q, R> method, Q request) {
        return one(partition, method, request, timeout, GqException::retriable);
    }

    /**
     * Like {@link #slow}, for a request that continues the work of an interrupted one.
     *
     * @param onFailure runs when an attempt has failed, possibly after doing a part of the work
     */
    public <Q, R> R resumable(int partition, MethodDescriptor<Q, R> method, Q request, Runnable onFailure) {
        return one(partition, method, request, timeout, failure -> {
            onFailure.run();
            return mayRepeat(failure);
        });
    }

    private static boolean mayRepeat(GqException failure) {
        return failure.retriable() || failure.outcomeUnknown();
    }

    private <Q, R> R one(
            int partition,
            MethodDescriptor<Q, R> method,
            Q request,
            Duration requestTimeout,
            Predicate<GqException> retryIf) {
        AtomicReference<@Nullable Identity> reached = new AtomicReference<>();
        return runtime.retry(timeout, retryIf, () -> {
            TopicView view = view();
            if (partition < 0 || partition >= view.partitions().size()) {
                throw new GqException(
                        ErrorCode.UNKNOWN_PARTITION,
                        "partition of " + topic + ": " + partition + " (expected: 0 to "
                                + (view.partitions().size() - 1) + ")");
            }
            BrokerAddress leader = runtime.metadata()
                    .view()
                    .partition(new TopicPartition(topic, partition))
                    .flatMap(known -> runtime.metadata().view().address(known.leader()))
                    .orElseThrow(() -> new GqException(
                            ErrorCode.LEADER_NOT_AVAILABLE, topic + "-" + partition + " has no known leader"));
            try {
                MethodDescriptor<Q, R> bound = Expectation.bind(
                        method, Stream.ofNullable(reached.get()).toList());
                return Futures.join(
                        at(runtime, leader, bound, request, requestTimeout),
                        String.valueOf(method.getBareMethodName()));
            } catch (GqException e) {
                // A change that may have taken effect must not be repeated in a topic that has taken the name since.
                if (Identities.mayHaveArrived(e)) {
                    reached.compareAndSet(null, Identity.Kind.TOPIC.of(topic, NamedObject.uuid(view.id())));
                }
                throw e;
            }
        });
    }

    private TopicView view() {
        return Futures.join(runtime.metadata().topic(topic, timeout), "metadata of " + topic);
    }

    /** Asks one broker. Cancelling the result cancels the call. */
    public static <Q, R> CompletableFuture<R> at(
            ClientRuntime runtime, BrokerAddress broker, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        CompletableFuture<R> result = new CompletableFuture<>();
        Futures.whenDone(runtime.connections().to(broker), (connection, failure) -> {
            if (connection == null) {
                result.completeExceptionally(Errors.fromCall(
                        "connect to " + broker, failure == null ? new IllegalStateException() : failure));
                return;
            }
            CompletableFuture<R> call = Calls.unary(connection.channel(), method, request, timeout);
            Futures.whenDone(result, (value, reason) -> {
                if (result.isCancelled()) {
                    call.cancel(false);
                }
            });
            Futures.whenDone(call, (answer, reason) -> {
                if (reason == null) {
                    result.complete(answer);
                } else if (!call.isCancelled()) {
                    result.completeExceptionally(Errors.fromCall(method.getBareMethodName() + " at " + broker, reason));
                }
            });
        });
        return result;
    }
}
