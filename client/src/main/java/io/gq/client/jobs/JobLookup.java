package io.gq.client.jobs;

import io.gq.client.GqException;
import io.gq.client.internal.Causes;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.Pages;
import io.gq.client.internal.QueueCalls;
import io.gq.client.internal.StepMessages;
import io.gq.client.queue.DeadLetter;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.record.RecordHeader;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.QueuesGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the status of jobs from the partition leaders, following their paged responses. */
final class JobLookup {

    private static final int PAGE = 1_000;
    private static final int NEWEST_PAGE = 100;
    private static final int KEYS_SHOWN = 5;
    private static final String STATE = "JOB_STATE_";

    private final ClientRuntime runtime;
    private final String queue;
    private final Duration timeout;
    private final LeaderCalls leaders;

    /** @param truncated whether a broker without paging may have omitted jobs before this position */
    private record Position(int partition, long offset, boolean truncated) {}

    JobLookup(ClientRuntime runtime, String queue, Duration timeout) {
        this.runtime = runtime;
        this.queue = queue;
        this.timeout = timeout;
        this.leaders = new LeaderCalls(runtime, queue, timeout);
    }

    List<JobStatus> find(List<String> ids, @Nullable String key, boolean payloads) {
        // A set, because during a leader change two brokers can report the same partition.
        Set<JobInfo> found =
                new TreeSet<>(Comparator.comparingInt(JobInfo::getPartition).thenComparingLong(JobInfo::getOffset));
        for (int from = 0; from < ids.size(); from += PAGE) {
            JobsRequest.Builder request = JobsRequest.newBuilder()
                    .setQueue(queue)
                    .addAllIds(ids.subList(from, Math.min(ids.size(), from + PAGE)))
                    .setPayloads(payloads);
            if (key != null) {
                request.setKey(key);
            }
            // Most leaders lack a job that exists, and confirming that costs each a quorum round.
            List<JobInfo> jobs = search(request.setUnconfirmed(true));
            Set<String> missing = new TreeSet<>(request.getIdsList());
            jobs.forEach(job -> missing.remove(job.getId()));
            found.addAll(jobs);
            if (!missing.isEmpty()) {
                found.addAll(search(request.setUnconfirmed(false).clearIds().addAllIds(missing)));
            }
        }
        if (key != null && !found.stream().allMatch(JobInfo::hasKey)) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Selecting a job by key requires brokers of version 0.3.0 or later.");
        }
        return found.stream().map(JobLookup::status).toList();
    }

    private List<JobInfo> search(JobsRequest.Builder request) {
        List<JobInfo> found = new ArrayList<>();
        Deque<JobsResponse> responses = new ArrayDeque<>(
                leaders.all(QueuesGrpc.getJobsMethod(), request.build(), JobsResponse::getPartitionsList));
        while (!responses.isEmpty()) {
            JobsResponse response = responses.remove();
            found.addAll(response.getJobsList());
            response.getNextOffsetsMap()
                    .forEach((partition, offset) -> responses.add(page(request, partition, offset)));
        }
        return found;
    }

    /** Finds the one job that an operation refers to. */
    Optional<JobStatus> one(String id, @Nullable String key) {
        List<JobStatus> jobs = find(List.of(id), key, false);
        Optional<JobStatus> preferred = preferred(jobs);
        if (jobs.size() > 1 && !preferred.orElseThrow().key().equals(id)) {
            String keys = jobs.stream()
                    .limit(KEYS_SHOWN)
                    .map(job -> Causes.abbreviate(job.key(), 60))
                    .collect(Collectors.joining(", "));
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    jobs.size() + " jobs have the id '" + id + "', with the keys " + keys
                            + (jobs.size() > KEYS_SHOWN ? " and others." : "."),
                    false,
                    false,
                    "select one by its key (--key)",
                    Duration.ZERO,
                    null);
        }
        return preferred;
    }

    /** Of several jobs with the same id, prefers the one that was enqueued without a key. */
    static Optional<JobStatus> preferred(List<JobStatus> jobs) {
        return jobs.stream()
                .filter(job -> job.key().equals(job.id()))
                .findFirst()
                .or(() -> jobs.stream().findFirst());
    }

    Stream<JobStatus> scan(@Nullable JobState state, int partition, long offset, int pageSize) {
        int partitions = new QueueCalls(runtime).find(queue, timeout).getPartitions();
        JobsRequest.Builder request = JobsRequest.newBuilder().setQueue(queue).setMax(Math.min(PAGE, pageSize));
        if (state != null) {
            request.setState(io.gq.proto.v1.JobState.valueOf(STATE + state.name()));
        }
        return new Pages<JobStatus, Position>(new Position(partition, offset, false), at -> {
                    if (at.truncated()) {
                        throw new GqException(
                                ErrorCode.UNSUPPORTED_VERSION,
                                "Listing more than 1,000 jobs of a partition requires brokers of version 0.3.0 or later.");
                    }
                    if (at.partition() >= partitions) {
                        return new Pages.Page<>(List.of(), null);
                    }
                    JobsResponse response = page(request, at.partition(), at.offset());
                    // A 0.2.0 broker ignores the position, reports no keys, and does not sort.
                    List<JobInfo> jobs = response.getJobsList().stream()
                            .filter(job -> job.getPartition() == at.partition())
                            .sorted(Comparator.comparingLong(JobInfo::getOffset))
                            .toList();
                    Position next = response.containsNextOffsets(at.partition())
                            ? new Position(at.partition(), response.getNextOffsetsOrThrow(at.partition()), false)
                            : new Position(
                                    at.partition() + 1,
                                    0,
                                    jobs.size() == PAGE && !jobs.get(0).hasKey());
                    return new Pages.Page<>(
                            jobs.stream()
                                    .filter(job -> job.getOffset() >= at.offset())
                                    .map(JobLookup::status)
                                    .toList(),
                            next);
                })
                .stream();
    }

    Stream<JobStatus> newest(@Nullable JobState state, Map<Integer, Long> before) {
        int partitions = new QueueCalls(runtime).find(queue, timeout).getPartitions();
        JobsRequest.Builder request =
                JobsRequest.newBuilder().setQueue(queue).setMax(NEWEST_PAGE).setNewestFirst(true);
        if (state != null) {
            request.setState(io.gq.proto.v1.JobState.valueOf(STATE + state.name()));
        }
        return NewestFirst.merge(IntStream.range(0, partitions)
                .mapToObj(partition -> new Pages<JobStatus, Long>(
                                before.getOrDefault(partition, Long.MAX_VALUE),
                                end -> newestPage(request, partition, end))
                        .stream().iterator())
                .toList());
    }

    private Pages.Page<JobStatus, Long> newestPage(JobsRequest.Builder request, int partition, long end) {
        JobsResponse response = page(request, partition, end);
        if (!response.getNewestFirst()) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Listing the newest jobs first requires brokers of version 0.4.0 or later.");
        }
        return new Pages.Page<>(
                response.getJobsList().stream().map(JobLookup::status).toList(),
                response.getNextOffsetsMap().get(partition));
    }

    private JobsResponse page(JobsRequest.Builder template, int partition, long offset) {
        JobsRequest request = template.clone().putFromOffsets(partition, offset).build();
        return runtime.retry(timeout, () -> {
            JobsResponse response = leaders.slow(partition, QueuesGrpc.getJobsMethod(), request);
            if (!response.getPartitionsList().contains(partition)) {
                throw new GqException(ErrorCode.LEADER_NOT_AVAILABLE, queue + "-" + partition + ": no leader is known");
            }
            return response;
        });
    }

    private static JobStatus status(JobInfo job) {
        JobState state = JobState.valueOf(job.getState().name().substring(STATE.length()));
        List<JobStatus.Attempt> history = job.getHistoryList().stream()
                .map(one ->
                        new JobStatus.Attempt(Instant.ofEpochMilli(one.getEndedMs()), one.getWorker(), one.getCause()))
                .toList();
        String result = state == JobState.COMPLETED && !history.isEmpty()
                ? history.get(history.size() - 1).cause()
                : "";
        return new JobStatus(
                job.getId(),
                state,
                job.getPartition(),
                job.getOffset(),
                job.getAttempts(),
                job.getWorker(),
                time(job.getDueMs()),
                history,
                result,
                job.getProgress(),
                job.hasKey() ? job.getKey() : job.getId(),
                job.getType(),
                job.getPriority(),
                time(job.getRetryAtMs()),
                job.hasPayload() ? Optional.of(job.getPayload().asReadOnlyByteBuffer()) : Optional.empty(),
                job.hasLetter()
                        ? Optional.of(new DeadLetter.Id(
                                job.getLetter().getPartition(), job.getLetter().getOffset()))
                        : Optional.empty(),
                time(job.getEnqueuedMs()),
                time(job.getStartedMs()),
                time(job.getEndedMs()),
                job.getBatch(),
                job.getAfterBatch(),
                job.getTextResult() ? JobFormat.TEXT : JobFormat.UNMARKED,
                job.getDroppedReason(),
                options(job),
                StepMessages.steps(job.getStepsList()),
                Optional.of(job.getAwaited()).filter(StepMessages::isKnown).map(StepMessages::step),
                job.getSupersededBy());
    }

    private static JobOptions options(JobInfo job) {
        return job.getHeadersCount() == 0
                ? JobOptions.NONE
                : JobOptions.of(job.getHeadersList().stream()
                        .map(header -> new RecordHeader(
                                header.getKey(), header.getValue().asReadOnlyByteBuffer()))
                        .toList());
    }

    private static Optional<Instant> time(long epochMs) {
        return epochMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(epochMs));
    }
}
