package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.UnmatchedJobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Work queues over topics. Any broker creates, alters, deletes and lists queues; the other methods cover the partitions that this broker leads.
 * A method reports a failure as a {@link BrokerException}, either thrown or in its result. A retriable code means that nothing was changed.
 * Thread-safe; no method blocks.
 */
public interface QueueService {

    /** The largest page, and the maximum number of ids or job types in a request. */
    int PAGE_MAX = 1_000;

    /** @param partitions the topic's partition count */
    record Queue(String name, QueueId id, TopicId topicId, String topic, int partitions, QueuePolicy policy) {}

    /** @param fromStart whether to also deliver the records that the topic already holds */
    record NewQueue(String name, String topic, boolean fromStart, QueuePolicy policy) {

        /** The topic that the policy names, or the default. */
        public String deadLetterTopic() {
            return policy.deadLetterTopic().isEmpty() ? name + "-dead" : policy.deadLetterTopic();
        }
    }

    /** Also creates the dead-letter topic if it is missing. The queue receives every record that is written after this completes. */
    CompletableFuture<Queue> create(Principal principal, NewQueue queue);

    /**
     * Throws if {@link #create} would reject the queue for a reason other than a missing topic.
     *
     * @param partitions the partition count to assume for a missing topic; 0 if unknown
     */
    void validate(Principal principal, NewQueue queue, int partitions);

    /**
     * Changes a queue's policy atomically. Completes once every reachable leader has applied it.
     *
     * @param change must be idempotent, because it is applied again after a concurrent change, and must keep {@code byKey} and the dead-letter topic
     */
    CompletableFuture<Queue> alter(Principal principal, String name, UnaryOperator<QueuePolicy> change);

    CompletableFuture<Void> delete(Principal principal, String name);

    /** All queues, sorted by name. */
    List<Queue> list(Principal principal);

    /** Returns the queue if {@link #list} has it, without describing the others. */
    Optional<Queue> find(Principal principal, String name);

    /** The cluster's feature level, which determines the supported operations. */
    int featureLevel();

    /** @param duration how long the worker holds the records */
    record Lease(List<Leased> records, Duration duration) {
        public static final Lease EMPTY = new Lease(List.of(), Duration.ZERO);
    }

    /** Waits up to {@code waitMax} for records. Cancelling the result releases any records that were leased for it. */
    CompletableFuture<Lease> lease(Principal principal, String queue, LeaseRequest request, Duration waitMax);

    /**
     * Opens a stream that leases records against a worker's credit. Needs feature level 3.
     *
     * @param request its limits apply to each delivery
     * @param creditMax how long credit lasts unless it is set again
     * @throws BrokerException if the stream is rejected, in which case the receiver is not called
     */
    WorkStream subscribe(
            Principal principal, String queue, LeaseRequest request, Duration creditMax, WorkStream.Receiver receiver);

    /** @return for each settlement null on success, or its failure, such as LEASE_LOST or NOT_LEADER. A recent one that is repeated succeeds */
    CompletableFuture<List<@Nullable BrokerException>> settle(
            Principal principal, String queue, List<Settlement> settlements);

    /**
     * Stores steps of leased jobs. Needs feature level 5, and is safe to repeat.
     *
     * @param settlements are applied before the steps, and share their entries
     */
    Saves saveSteps(Principal principal, String queue, List<StepRequest> requests, List<Settlement> settlements);

    /**
     * @param steps a result for each request, which may fail with LEASE_LOST, STEP_LIMIT_EXCEEDED or NOT_LEADER
     * @param settled as for {@link #settle}
     */
    record Saves(
            List<CompletableFuture<StepRequest.Saved>> steps,
            CompletableFuture<List<@Nullable BrokerException>> settled) {}

    /**
     * Stores a signal for a job, and resumes the job if it waits for it. Needs feature level 5, and is safe to repeat. Fails with
     * UNKNOWN_RESOURCE if the partition has no such job, and with CONFLICT if the job cannot receive the signal.
     */
    CompletableFuture<Void> signal(Principal principal, String queue, JobSignal signal);

    CompletableFuture<List<QueueDepth>> depth(Principal principal, String queue);

    /**
     * @param ids if empty, jobs are listed by state
     * @param key with ids: only jobs with this key; null for any
     * @param payloads with ids: whether to include payloads
     * @param state without ids: only jobs in this state; null for any
     * @param max without ids: the limit for each partition
     * @param fromOffsets the partitions to search, each from an offset; if empty, all from the start
     * @param newestFirst without ids: list in descending order. The offsets here and in the page are then exclusive upper bounds
     * @param unconfirmed with ids: skip the quorum round that confirms an absence. The page may then lack recent jobs
     */
    record JobQuery(
            List<String> ids,
            @Nullable String key,
            boolean payloads,
            Job.@Nullable State state,
            int max,
            Map<Integer, Long> fromOffsets,
            boolean newestFirst,
            boolean unconfirmed) {

        /** Lists the oldest jobs first. */
        public JobQuery(
                List<String> ids,
                @Nullable String key,
                boolean payloads,
                Job.@Nullable State state,
                int max,
                Map<Integer, Long> fromOffsets) {
            this(ids, key, payloads, state, max, fromOffsets, false);
        }

        public JobQuery(
                List<String> ids,
                @Nullable String key,
                boolean payloads,
                Job.@Nullable State state,
                int max,
                Map<Integer, Long> fromOffsets,
                boolean newestFirst) {
            this(ids, key, payloads, state, max, fromOffsets, newestFirst, false);
        }
    }

    /**
     * @param partitions the requested partitions that this broker leads, without those that could not confirm it
     * @param nextOffsets where to continue in the partitions that may have more results
     */
    record JobPage(List<Job> jobs, List<Integer> partitions, Map<Integer, Long> nextOffsets) {}

    CompletableFuture<JobPage> jobs(Principal principal, String queue, JobQuery query);

    /** A job that was enqueued again. */
    record KnownJob(String id, String key, String type) {}

    /**
     * Returns for each job the type under which a partition knows its key and id, or null if that is the same type or the job is gone.
     * Needs only the permission to enqueue. The future fails with NOT_LEADER unless this broker leads the partition.
     */
    CompletableFuture<List<@Nullable String>> otherTypes(
            Principal principal, String queue, int partition, List<KnownJob> jobs);

    /** Counts the jobs of a batch in all partitions, whichever brokers lead them. All counts are zero for an unknown batch. */
    CompletableFuture<BatchTally> batch(Principal principal, String queue, String batch);

    /** Removes the records that are ready or in retry backoff, and a job queue's delayed jobs. Returns their number. May fail partway. */
    CompletableFuture<Long> purge(Principal principal, String queue, int partition);

    /** Cancels the completion jobs that wait in a partition, and returns their number. A purge does so everywhere first, because it ends batches. */
    CompletableFuture<Long> cancelCompletions(Principal principal, String queue, int partition);

    /**
     * @param waiting whether it has a lease call in progress
     * @param sinceLastPoll null if only its leases are known
     */
    record Worker(
            String name,
            long leased,
            boolean waiting,
            @Nullable Duration sinceLastPoll,
            Set<String> tags,
            Set<String> types) {}

    /**
     * @param partitions the partitions that this broker leads
     * @param unmatched on the first page, the jobs in those partitions that no worker of this broker accepts. A busy worker may be
     *     known only to another broker
     */
    record WorkerPage(List<Worker> workers, List<Integer> partitions, boolean more, List<UnmatchedJobs> unmatched) {

        public WorkerPage(List<Worker> workers, List<Integer> partitions, boolean more) {
            this(workers, partitions, more, List.of());
        }
    }

    /** The workers whose names sort after {@code after}, in that order. */
    CompletableFuture<WorkerPage> workers(Principal principal, String queue, String after, int max);

    /** Lists, redrives or discards dead letters. May fail partway, and is safe to repeat. */
    CompletableFuture<LetterScan.Page> deadLetters(Principal principal, LetterScan scan);
}
