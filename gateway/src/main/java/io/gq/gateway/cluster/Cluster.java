package io.gq.gateway.cluster;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.DryRun;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.Services;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Routes {@link Call}s. A call runs the same authorized function whether it is local or forwarded. Thread-safe. */
public final class Cluster {

    /** How long a service may take to commit a change. */
    public static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

    public static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration ELECTION_WAIT = Duration.ofSeconds(5);
    private static final Duration BACKOFF = Duration.ofMillis(100);
    private static final Set<ErrorCode> TRANSIENT = Set.of(
            ErrorCode.NOT_LEADER,
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.NOT_READY,
            ErrorCode.BROKER_UNAVAILABLE,
            ErrorCode.SHUTTING_DOWN);

    /** The results of the brokers that responded, and the ids of the others. */
    public record Gathered<R>(Map<NodeId, R> results, List<Integer> unavailable) {}

    private final Backend backend;
    private final boolean dryRun;
    private final Map<String, Call<?, ?>> calls = new ConcurrentHashMap<>();
    private final Set<String> appends = ConcurrentHashMap.newKeySet();
    private final Set<String> continuedInRound = ConcurrentHashMap.newKeySet();
    private final WriteAdmission forwardedAppends;

    public Cluster(Backend backend) {
        this(backend, false);
    }

    private Cluster(Backend backend, boolean dryRun) {
        this.backend = backend;
        this.dryRun = dryRun;
        this.forwardedAppends = new WriteAdmission(backend.workers(), backend.nanoTime());
    }

    /** Returns an instance that forwards only calls that read, because an older broker would serve them with its real services. */
    public static Cluster forDryRuns(Backend backend) {
        return new Cluster(backend, true);
    }

    public Backend backend() {
        return backend;
    }

    /** The services of this broker. */
    public Services local() {
        return backend.services();
    }

    public NodeId self() {
        return backend.peers().self();
    }

    public <Q, R> Call<Q, R> defineRead(
            String name,
            Class<Q> argument,
            TypeReference<R> result,
            BiFunction<Principal, Q, CompletableFuture<R>> function) {
        return define(new Call<>(name, true, argument, result, function));
    }

    public <Q, R> Call<Q, R> defineWrite(
            String name,
            Class<Q> argument,
            TypeReference<R> result,
            BiFunction<Principal, Q, CompletableFuture<R>> function) {
        return define(new Call<>(name, false, argument, result, function));
    }

    /** Defines a write that an overloaded broker may reject when it is forwarded. It must be the only write of its request. */
    public <Q, R> Call<Q, R> defineAppend(
            String name,
            Class<Q> argument,
            TypeReference<R> result,
            BiFunction<Principal, Q, CompletableFuture<R>> function) {
        appends.add(name);
        return defineAppendPart(name, argument, result, function);
    }

    /** Defines one of the appends of a request. What follows a local one runs in a round, so it must be short and never wait. */
    public <Q, R> Call<Q, R> defineAppendPart(
            String name,
            Class<Q> argument,
            TypeReference<R> result,
            BiFunction<Principal, Q, CompletableFuture<R>> function) {
        continuedInRound.add(name);
        return defineWrite(name, argument, result, function);
    }

    private <Q, R> Call<Q, R> define(Call<Q, R> call) {
        if (calls.putIfAbsent(call.name(), call) != null) {
            throw new IllegalStateException("Duplicate call " + call.name());
        }
        return call;
    }

    public List<Call<?, ?>> calls() {
        return List.copyOf(calls.values());
    }

    /** Runs a call that another broker forwarded, and cancels it once {@code abandoned} completes. */
    public CompletableFuture<byte[]> serve(
            Principal principal, String name, byte[] argument, CompletableFuture<Void> abandoned) {
        Call<?, ?> call = calls.get(name);
        if (call == null) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION, "Broker " + self() + " does not support " + name + "; upgrade it.");
        }
        long version = local().cluster().metadataVersion();
        CompletableFuture<?> result = appends.contains(name)
                ? forwardedAppends.run(abandoned::isDone, () -> run(call, principal, argument))
                : Async.attempt(() -> run(call, principal, argument));
        Async.onDone(abandoned, (none, failure) -> result.cancel(false));
        return result.thenApplyAsync(PeerJson::write, backend.workers())
                .exceptionallyCompose(failure -> confirmIfAbsent(failure, version));
    }

    /** The forwarding broker confirms only its own metadata, so it would take an absence from this one's as final. */
    private CompletableFuture<byte[]> confirmIfAbsent(Throwable failure, long version) {
        if (!MetadataStatus.isAbsence(Failures.cause(failure).code())) {
            return failedFuture(failure);
        }
        return onWorker(local().cluster().confirmMetadata())
                .thenCompose(status -> failedFuture(
                        status == MetadataStatus.CURRENT && local().cluster().metadataVersion() == version
                                ? failure
                                : MetadataStatus.unconfirmed()));
    }

    private static <Q, R> CompletableFuture<R> run(Call<Q, R> call, Principal principal, byte[] argument) {
        return call.function().apply(principal, PeerJson.read(argument, call.argument()));
    }

    public <Q, R> CompletableFuture<R> at(NodeId node, Principal principal, Call<Q, R> call, Q argument) {
        return at(node, principal, call, argument, call.readOnly() ? Duration.ZERO : COMMIT_TIMEOUT);
    }

    /** @param wait how long the function itself may wait */
    public <Q, R> CompletableFuture<R> at(
            NodeId node, Principal principal, Call<Q, R> call, Q argument, Duration wait) {
        if (node.equals(self())) {
            CompletableFuture<R> result = Async.attempt(() -> call.function().apply(principal, argument));
            return continuedInRound.contains(call.name())
                    ? result.whenCompleteAsync((done, failure) -> {}, backend.rounds())
                    : onWorker(result);
        }
        if (dryRun && !call.readOnly()) {
            return failedFuture(DryRun.passed());
        }
        if (!backend.peers().reachable(node)) {
            return failedFuture(
                    new BrokerException(ErrorCode.BROKER_UNAVAILABLE, "Broker " + node + " is unreachable."));
        }
        return backend.peers()
                .forward(
                        node,
                        dryRun ? principal.inDryRun() : principal,
                        call.name(),
                        PeerJson.write(argument),
                        wait.plus(RESPONSE_TIMEOUT))
                .handle((json, failure) -> {
                    if (failure == null) {
                        return PeerJson.read(json, call.result());
                    }
                    BrokerException error = Failures.cause(failure);
                    throw call.readOnly() && error.code() == ErrorCode.OUTCOME_UNKNOWN
                            ? new BrokerException(
                                    ErrorCode.BROKER_UNAVAILABLE, String.valueOf(error.getMessage()), error)
                            : error;
                });
    }

    /** Services complete their futures on Raft's threads, which must not run what follows. */
    public <T> CompletableFuture<T> onWorker(CompletableFuture<T> future) {
        return future.whenCompleteAsync((result, failure) -> {}, backend.workers());
    }

    /** Calls a partition's leader. Waits for an election, but repeats a call only if it had no effect. */
    public <Q, R> CompletableFuture<R> atLeader(
            Principal principal, String topic, int partition, Call<Q, R> call, Q argument) {
        return retry(() -> at(leader(topic(principal, topic), partition), principal, call, argument));
    }

    public <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> action) {
        return retry(action, deadline(ELECTION_WAIT));
    }

    private <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> action, Deadline deadline) {
        return Async.attempt(action)
                .exceptionallyCompose(
                        failure -> TRANSIENT.contains(Failures.cause(failure).code()) && !deadline.passed()
                                ? delay(BACKOFF).thenCompose(none -> retry(action, deadline))
                                : failedFuture(failure));
    }

    /** Calls every broker. Those that are down or too old are reported instead of failing the result. */
    public <Q, R> CompletableFuture<Gathered<R>> gather(Principal principal, Call<Q, R> call, Q argument) {
        List<NodeId> brokers = backend.peers().brokers();
        Map<NodeId, R> results = new ConcurrentHashMap<>();
        return Async.map(
                        brokers,
                        node -> at(node, principal, call, argument).handle((result, failure) -> {
                            if (failure == null) {
                                results.put(node, result);
                            } else if (!Failures.isOutage(failure)
                                    && (node.equals(self())
                                            || Failures.cause(failure).code().kind() != ErrorCode.Kind.NOT_FOUND)) {
                                // Another broker's NOT_FOUND only means that its metadata lags.
                                Failures.tolerate(failure, ErrorCode.UNSUPPORTED_VERSION);
                            }
                            return node;
                        }))
                .thenApply(all -> new Gathered<>(
                        results,
                        all.stream()
                                .filter(node -> !results.containsKey(node))
                                .map(NodeId::value)
                                .toList()));
    }

    /** Waits for an election of the controller, and fails with NOT_READY unless it confirms this broker's metadata. */
    public CompletableFuture<Void> requireConfirmedMetadata() {
        return retry(() -> onWorker(local().cluster().confirmMetadata()).thenAccept(MetadataStatus::requireConfirmed));
    }

    /** Looks up something that the controller is known to have, but this broker's metadata may not have yet. */
    public <T> CompletableFuture<T> awaitMetadata(Supplier<T> lookup) {
        return retry(() -> {
            try {
                return completedFuture(lookup.get());
            } catch (BrokerException e) {
                throw e.code().kind() == ErrorCode.Kind.NOT_FOUND
                        ? new BrokerException(ErrorCode.NOT_READY, "This broker's metadata is out of date.", e)
                        : e;
            }
        });
    }

    public void require(Feature feature, String operation) {
        if (!has(feature)) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    operation + " requires feature level " + feature.level() + ". Run gq-admin finalize-upgrade.");
        }
    }

    public boolean has(Feature feature) {
        return local().queues().featureLevel() >= feature.level();
    }

    /** Whether the caller may see the brokers, their health and their rates. */
    public boolean mayDescribe(Principal principal) {
        return backend.security().authorizer().allows(principal, Operation.DESCRIBE, Resource.CLUSTER);
    }

    public TopicDescription topic(Principal principal, String name) {
        return local().topics().describe(principal, TopicSpec.named(name));
    }

    public Optional<TopicDescription> findTopic(Principal principal, String name) {
        try {
            return Optional.of(topic(principal, name));
        } catch (BrokerException e) {
            Failures.tolerate(e, ErrorCode.UNKNOWN_TOPIC);
            return Optional.empty();
        }
    }

    public QueueService.Queue queue(Principal principal, String name) {
        // The lookup would merely omit it, which is neither audited nor helpful to the caller.
        backend.security().authorizer().check(principal, Operation.DESCRIBE, Resource.group(name));
        return local().queues()
                .find(principal, name)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_QUEUE, "Queue " + Failures.quote(name) + " does not exist."));
    }

    public static TopicDescription.Partition partition(TopicDescription topic, int partition) {
        if (partition < 0 || partition >= topic.partitions().size()) {
            throw new BrokerException(
                    ErrorCode.UNKNOWN_PARTITION,
                    "partition: " + partition + " of topic " + topic.name() + " (expected: 0 to "
                            + (topic.partitions().size() - 1) + ")");
        }
        return topic.partitions().get(partition);
    }

    public static NodeId leader(TopicDescription topic, int number) {
        TopicDescription.Partition partition = partition(topic, number);
        if (partition.leader() == null) {
            throw requireNonNullElse(partition.error(), noLeader(topic.name(), number));
        }
        return partition.leader();
    }

    public static BrokerException noLeader(String topic, int partition) {
        return new BrokerException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "Partition " + partition + " of " + topic + " has no available leader.");
    }

    public Deadline deadline(Duration after) {
        return new Deadline(backend.nanoTime(), backend.nanoTime().getAsLong() + after.toNanos());
    }

    public CompletableFuture<Void> delay(Duration delay) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        backend.scheduler().after(delay, () -> done.complete(null));
        return onWorker(done);
    }

    public String randomId() {
        return "%016x%016x"
                .formatted(backend.random().nextLong(), backend.random().nextLong());
    }
}
