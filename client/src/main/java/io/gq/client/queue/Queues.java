package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.ClusterView;
import io.gq.client.internal.Futures;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.NamedObject;
import io.gq.client.internal.Pages;
import io.gq.client.internal.QueueCalls;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.PurgeQueueRequest;
import io.gq.proto.v1.PurgeQueueResponse;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueueWorkersRequest;
import io.gq.proto.v1.QueueWorkersResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Administers queues. Thread-safe. Calls block, for up to 20 seconds per request by default, and throw
 * {@link GqException}: UNKNOWN_QUEUE if the named queue does not exist, and UNSUPPORTED_VERSION if they alter, pause,
 * resume or purge a queue or access its dead letters below feature level 3.
 */
public final class Queues {

    private static final Duration COPY_WAIT = Duration.ofSeconds(2);

    private final ClientRuntime runtime;
    private final QueueCalls calls;
    private final Duration timeout;

    /** For internal use; call {@link io.gq.client.GqClient#queues()} instead. */
    public Queues(ClientRuntime runtime) {
        this(runtime, Duration.ofSeconds(20));
    }

    private Queues(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.calls = new QueueCalls(runtime);
        this.timeout = timeout;
    }

    /** Returns a view with a different timeout. */
    public Queues within(Duration limit) {
        return new Queues(runtime, limit);
    }

    /**
     * Creates a queue over an existing topic. Unless its range has an end, it receives every record that is written after this returns.
     *
     * @throws GqException UNKNOWN_TOPIC, QUEUE_EXISTS or INVALID_REQUEST
     */
    public QueueDescription create(NewQueue queue) {
        return create(queue, queue.fromStart());
    }

    private QueueDescription create(NewQueue queue, boolean fromStart) {
        CreateQueueRequest request =
                QueueMessages.request(queue).setFromStart(fromStart).build();
        QueueInfo created = calls.create(request, timeout).getQueue();
        // A 0.2.0 broker responds before the partitions have opened the queue.
        var unused = depths(created);
        return QueueMessages.description(created);
    }

    /**
     * Creates a queue, and its topic if that does not exist. A rejected queue leaves no topic behind. A new topic is read
     * from its start, so the queue skips nothing that another client writes before the queue has opened.
     *
     * @param partitions the partition count of a new topic, or 0 for the cluster default
     * @throws GqException QUEUE_EXISTS, INVALID_REQUEST, or TOPIC_EXISTS if a job queue's topic lacks deduplication
     */
    public QueueDescription createWithTopic(NewQueue queue, int partitions) {
        boolean created = new QueueTopics(runtime, timeout).ensure(queue, partitions);
        return create(queue, created || queue.fromStart());
    }

    /** Changes a queue's settings without affecting its records. Running workers need no restart. */
    public QueueDescription alter(String name, QueueChanges changes) {
        AlterQueueRequest request = changes.request(name);
        QueueDescription before = describe(name);
        if (request.getJobs()) {
            JobTopics.checkName(name, before.topic(), message -> new GqException(ErrorCode.INVALID_REQUEST, message));
        }
        QueueDescription altered = alter(request, "Altering a queue");
        if (request.getJobs()) {
            new QueueTopics(runtime, timeout).enableJobs(name);
        }
        return altered;
    }

    /** Suspends delivery. Producers can still write, and workers finish the records that they hold. */
    public QueueDescription pause(String name) {
        return alter(
                AlterQueueRequest.newBuilder().setName(name).setPaused(true).build(), "Pausing a queue");
    }

    /** Resumes delivery. */
    public QueueDescription resume(String name) {
        return alter(
                AlterQueueRequest.newBuilder().setName(name).setPaused(false).build(), "Resuming a queue");
    }

    private QueueDescription alter(AlterQueueRequest request, String operation) {
        calls.requireLevel3(operation, timeout);
        return QueueMessages.description(calls.alter(request, timeout));
    }

    /**
     * Removes the records that are ready or in retry backoff, and a job queue's delayed jobs. Purged jobs become
     * cancelled. Leased records, dead letters and the topic's contents are kept.
     *
     * @return the number of records removed, which can be too low after a leader change; see {@link #purgeAndCount}
     */
    public long purge(String name) {
        return purgeAndCount(name).records();
    }

    /** Like {@link #purge}, but also reports whether the count is exact. */
    public PurgeCount purgeAndCount(String name) {
        var method = runtime.identities().current(QueuesGrpc.getPurgeMethod(), NamedObject.queue(name), timeout);
        QueueDescription queue = describe(name);
        calls.requireLevel3("Purging a queue", timeout);
        // Completion jobs go first, or purging one partition would start those in the others.
        return (queue.jobs() ? purge(method, queue, true) : PurgeCount.NONE).plus(purge(method, queue, false));
    }

    private PurgeCount purge(
            MethodDescriptor<PurgeQueueRequest, PurgeQueueResponse> method,
            QueueDescription queue,
            boolean completionsOnly) {
        long purged = 0;
        AtomicBoolean exact = new AtomicBoolean(true);
        for (int partition = 0; partition < queue.partitions(); partition++) {
            PurgeQueueRequest request = PurgeQueueRequest.newBuilder()
                    .setQueue(queue.name())
                    .setPartition(partition)
                    .setCompletionsOnly(completionsOnly)
                    .build();
            purged += leaders(queue)
                    .resumable(partition, method, request, () -> exact.set(false))
                    .getPurged();
        }
        return new PurgeCount(purged, exact.get());
    }

    /** Deletes a queue and the status of its records. Its topic and dead-letter topic are kept. */
    public void delete(String name) {
        var unused = calls.delete(DeleteQueueRequest.newBuilder().setName(name).build(), timeout);
    }

    /** Returns all queues, sorted by name. */
    public List<QueueDescription> list() {
        return calls.all(timeout).map(QueueMessages::description).toList();
    }

    /** Returns a queue's settings. */
    public QueueDescription describe(String name) {
        return QueueMessages.description(calls.find(name, timeout));
    }

    /** Returns a queue's settings, or nothing if the queue does not exist. */
    public Optional<QueueDescription> find(String name) {
        return calls.lookup(name, timeout).map(QueueMessages::description);
    }

    /** Returns access to a queue's dead letters, after a short wait for any that are still being written. */
    public DeadLetters deadLetters(String name) {
        QueueDescription queue = describe(name);
        calls.requireLevel3("Managing dead letters in the broker", timeout);
        var unused = calls.pollUntil(COPY_WAIT, () -> depth(name), depth -> depth.dead() == 0);
        return new DeadLetters(runtime, queue, timeout, null);
    }

    /** Returns a queue's workers, sorted by name. Requires brokers of version 0.3.0 or later. */
    public List<WorkerDescription> workers(String name) {
        LeaderCalls leaders = leaders(describe(name));
        return new Pages<WorkerDescription, String>("", after -> {
                    QueueWorkersRequest request = QueueWorkersRequest.newBuilder()
                            .setQueue(name)
                            .setAfter(after)
                            .build();
                    List<QueueWorkersResponse> responses = leaders.all(
                            QueuesGrpc.getWorkersMethod(), request, QueueWorkersResponse::getPartitionsList);
                    TreeMap<String, WorkerDescription> workers = new TreeMap<>();
                    responses.stream()
                            .flatMap(response -> response.getWorkersList().stream())
                            .map(QueueMessages::worker)
                            .forEach(worker -> workers.merge(worker.name(), worker, WorkerDescription::merge));
                    // The merged page is complete only up to the earliest point at which a broker's page ended.
                    String last = responses.stream()
                            .filter(QueueWorkersResponse::getMore)
                            .map(response -> response.getWorkers(response.getWorkersCount() - 1)
                                    .getName())
                            .min(Comparator.naturalOrder())
                            .orElse(null);
                    return new Pages.Page<>(
                            List.copyOf((last == null ? workers : workers.headMap(last, true)).values()), last);
                })
                .stream().toList();
    }

    /**
     * Returns the pending jobs that none of a queue's workers accepts, the largest group first. The list is empty with brokers before
     * 0.5.0, and while it is unknown what one of the workers accepts, as after a change of leader.
     */
    public List<UnmatchedJobs> unmatchedJobs(String name) {
        List<UnmatchedJobs> parts = leaders(describe(name))
                .all(
                        QueuesGrpc.getWorkersMethod(),
                        QueueWorkersRequest.newBuilder()
                                .setQueue(name)
                                .setMax(1)
                                .build(),
                        QueueWorkersResponse::getPartitionsList)
                .stream()
                .flatMap(response -> response.getUnmatchedList().stream())
                .map(one -> new UnmatchedJobs(one.getType(), one.getTagsList(), one.getJobs(), one.getAtLeast()))
                .toList();
        List<WorkerDescription> workers = parts.isEmpty() ? List.of() : workers(name);
        return workers.stream().anyMatch(worker -> worker.sinceLastRequest().isEmpty())
                ? List.of()
                : UnmatchedJobs.merge(
                        parts,
                        workers.stream()
                                .map(worker -> new UnmatchedJobs.Abilities(worker.tags(), worker.types()))
                                .toList());
    }

    /** Returns true if all of these queues are {@linkplain QueueDepth#drained() drained}. */
    public boolean drained(Collection<String> names) {
        // Partitions are read at different moments, so one pass can miss a record that a finishing handler has written.
        List<QueueDepth> first = names.stream().map(this::depth).toList();
        if (!first.stream().allMatch(QueueDepth::drained)) {
            return false;
        }
        QueueDepth second = QueueDepth.sum(names.stream().map(this::depth).toList());
        return second.drained()
                && second.acknowledged() == QueueDepth.sum(first).acknowledged();
    }

    /** Returns a queue's record counts, summed over its partitions. */
    public QueueDepth depth(String name) {
        return QueueDepth.sum(partitionDepths(name).values());
    }

    /** Returns a queue's record counts for each partition. */
    public SortedMap<Integer, QueueDepth> partitionDepths(String name) {
        return depths(calls.find(name, timeout));
    }

    private LeaderCalls leaders(QueueDescription queue) {
        return new LeaderCalls(runtime, queue.topic(), timeout);
    }

    private SortedMap<Integer, QueueDepth> depths(QueueInfo queue) {
        String name = queue.getName();
        String unresolved = queue.hasFromTimeMs() || queue.hasToTimeMs()
                ? " and have resolved its time range; run gq-admin describe-topic "
                        + queue.getTopic().getName()
                : "";
        return runtime.retry(timeout, anyFailure -> true, () -> {
            SortedMap<Integer, QueueDepth> depths = new TreeMap<>();
            GqException failure = new GqException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "queue " + name + ": not all of its partitions have a leader" + unresolved);
            for (CompletableFuture<QueueDepthResponse> response : requestDepths(name)) {
                try {
                    Futures.join(response, "depth of queue " + name)
                            .getPartitionsList()
                            .forEach(depth -> depths.put(depth.getPartition(), QueueMessages.depth(depth)));
                } catch (GqException e) {
                    failure = e;
                }
            }
            if (depths.size() >= queue.getPartitions()) {
                return depths;
            }
            throw failure;
        });
    }

    private List<CompletableFuture<QueueDepthResponse>> requestDepths(String name) {
        ClusterView view = runtime.metadata().view();
        return view.brokers().entrySet().stream()
                .filter(broker -> view.alive().contains(broker.getKey()))
                .map(broker ->
                        calls.depth(broker.getValue(), name, runtime.config().requestTimeout()))
                .toList();
    }
}
