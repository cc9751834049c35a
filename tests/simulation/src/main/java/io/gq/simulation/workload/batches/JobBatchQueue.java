package io.gq.simulation.workload.batches;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.queue.BatchResult;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.CancelScheduledRequest;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.simulation.workload.batches.PlannedJobBatch.Job;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A job queue that runs planned batches: the original one, or one that was restored from it. */
final class JobBatchQueue {

    private static final Duration WAIT = Duration.ofMillis(500);

    private final String name;
    private final int partitions;
    private final Map<String, Job> jobs;

    /** @param jobs every planned job by id */
    JobBatchQueue(String name, int partitions, Map<String, Job> jobs) {
        this.name = name;
        this.partitions = partitions;
        this.jobs = jobs;
    }

    private TopicPartition partition(int number) {
        return new TopicPartition(name, number);
    }

    /** Repeats the job until it is acknowledged. */
    void enqueue(Router router, Producer producer, Job job) {
        Checks.eventually(
                router.stage(),
                () -> name + " accepts " + job.id(),
                () -> producer.send(partition(job.partition()), job.record()).acknowledged());
    }

    /** Runs the jobs that the leader of one of the partitions hands out. */
    void work(Router router, Producer producer, String worker) {
        LeaseRequest request = LeaseRequest.newBuilder()
                .setQueue(name)
                .setWorker(worker)
                .setRecordsMax(3)
                .setBytesMax(1 << 20)
                .setWaitMs((int) WAIT.toMillis())
                .build();
        List<LeasedRecords> ranges = router.atLeader(
                        partition(router.stage().random().nextInt(partitions)),
                        node -> router.call(node, QueuesGrpc.getLeaseMethod(), request, Router.ATTEMPT.plus(WAIT)))
                .getRecordsList();
        for (LeasedRecords range : ranges) {
            for (StoredRecord record : StoredRecord.leased(ranges, range)) {
                Job job = jobs.get(record.value());
                router.stage().note(name + ": " + worker + " runs " + job.id());
                if (job.child() != null) {
                    enqueue(router, producer, job.child());
                }
                settle(
                        router,
                        job,
                        job.dies() ? SettlementKind.SETTLEMENT_KIND_REJECT : SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE,
                        record.offset(),
                        range.getToken());
            }
        }
    }

    void cancel(Router router, Job job) {
        JobInfo status = status(router, job).orElse(null);
        if (status != null && status.getDueMs() == 0) {
            settle(router, job, SettlementKind.SETTLEMENT_KIND_CANCEL, status.getOffset(), 0);
        } else if (status != null) {
            try {
                router.atLeader(
                        partition(job.partition()),
                        SchedulesGrpc.getCancelMethod(),
                        CancelScheduledRequest.newBuilder()
                                .setTopic(name)
                                .setPartition(job.partition())
                                .setOffset(status.getOffset())
                                .build());
                router.stage().reached("batch: delayed job cancelled");
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_SCHEDULE);
            }
        }
    }

    private void settle(Router router, Job job, SettlementKind kind, long offset, long token) {
        SettleRequest request = SettleRequest.newBuilder()
                .setQueue(name)
                .addSettlements(Settlement.newBuilder()
                        .setKind(kind)
                        .setPartition(job.partition())
                        .setFromOffset(offset)
                        .setToOffset(offset + 1)
                        .setToken(token))
                .build();
        try {
            router.atLeader(partition(job.partition()), node -> {
                CallFailure.throwIfSet(
                        router.call(node, QueuesGrpc.getSettleMethod(), request).getErrors(0));
                return node;
            });
        } catch (CallFailure e) {
            e.expect(ErrorCode.LEASE_LOST);
        }
    }

    Optional<JobInfo> status(Router router, Job job) {
        JobsRequest request = JobsRequest.newBuilder()
                .setQueue(name)
                .addIds(job.id())
                .putFromOffsets(job.partition(), 0)
                .build();
        return router.atLeader(partition(job.partition()), node -> {
            JobsResponse response = router.call(node, QueuesGrpc.getJobsMethod(), request);
            if (!response.getPartitionsList().contains(job.partition())) {
                throw CallFailure.of(ErrorCode.NOT_LEADER, "Broker " + node + " does not lead the partition.");
            }
            return response.getJobsList().stream().findFirst();
        });
    }

    /** Works until every sealed batch has run its completion job, and checks that each was appended once, with the final counts. */
    void finish(Router router, List<PlannedJobBatch> sealed) {
        try (var producer = new Producer(router, name + "-last")) {
            for (PlannedJobBatch batch : sealed) {
                Checks.eventually(router.stage(), () -> name + " completes " + batch.name, () -> {
                    boolean done = status(router, batch.completion)
                                    .orElseThrow(() ->
                                            new AssertionError(name + " has lost the seal of " + batch.name + "."))
                                    .getState()
                            == JobState.JOB_STATE_COMPLETED;
                    if (!done) {
                        work(router, producer, "last");
                    }
                    return done;
                });
            }
        }
        Map<String, List<String>> results = new HashMap<>();
        for (int number = 0; number < partitions; number++) {
            for (StoredRecord record : Log.read(router, partition(number)).records()) {
                if (record.headers().containsKey(BatchHeaders.RESULT)) {
                    results.computeIfAbsent(record.value(), id -> new ArrayList<>())
                            .add(record.header(BatchHeaders.RESULT));
                }
            }
        }
        for (PlannedJobBatch batch : sealed) {
            List<String> found = results.getOrDefault(batch.completion.id(), List.of());
            List<String> expected = List.of(expectedResult(router, batch));
            require(
                    found.equals(expected),
                    "The completion jobs of %s in %s have the counts %s (expected: %s)",
                    batch.name,
                    name,
                    found,
                    expected);
        }
    }

    private String expectedResult(Router router, PlannedJobBatch batch) {
        List<JobState> states = new ArrayList<>();
        for (Job job : batch.all) {
            JobState state = status(router, job).map(JobInfo::getState).orElse(JobState.JOB_STATE_UNSPECIFIED);
            require(
                    Set.of(JobState.JOB_STATE_COMPLETED, JobState.JOB_STATE_DEAD, JobState.JOB_STATE_CANCELLED)
                            .contains(state),
                    "The completion job of %s in %s has run, but %s is %s.",
                    batch.name,
                    name,
                    job.id(),
                    state);
            states.add(state);
        }
        var result = new BatchResult(
                batch.name,
                Collections.frequency(states, JobState.JOB_STATE_COMPLETED),
                Collections.frequency(states, JobState.JOB_STATE_DEAD),
                Collections.frequency(states, JobState.JOB_STATE_CANCELLED));
        return BrokerHeaders.text(result.header().value());
    }
}
