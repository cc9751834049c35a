package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.CancelScheduledRequest;
import io.gq.proto.v1.DeliverNowRequest;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.JobRecorder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Enqueues jobs, some of them repeatedly, and looks them up, cancels them or runs them early. */
final class JobClient {

    private record Job(NewRecord record, TopicPartition partition, JobRecorder.Enqueued entry) {
        String id() {
            return entry.id();
        }

        boolean delayed() {
            return record.headers().containsKey(BrokerHeaders.DELIVER_AFTER);
        }
    }

    private static final int RECENT = 6;

    private final Stage stage;
    private final RandomGenerator random;
    private final QueueModel queue;
    private final JobRecorder recorder;
    private final boolean delays;
    private final List<Job> jobs = new ArrayList<>();
    private final Map<String, JobState> ended = new HashMap<>();

    JobClient(Stage stage, QueueModel queue, JobRecorder recorder) {
        this.stage = stage;
        this.random = stage.random();
        this.queue = queue;
        this.recorder = recorder;
        this.delays = random.nextBoolean();
    }

    /** Enqueues a new job or repeats an earlier one, in a batch that may hold another new job. */
    Produced enqueue(Producer producer) {
        int firstNew = jobs.size();
        Job first = !jobs.isEmpty() && Draw.oneIn(random, 4)
                ? Draw.oneOf(random, jobs)
                : newJob(queue.topic.anyPartition(random), delays && Draw.oneIn(random, 4));
        List<Job> batch = first.delayed() || random.nextBoolean()
                ? List.of(first)
                : List.of(first, newJob(first.partition(), false));
        List<Job> fresh = List.copyOf(jobs.subList(firstNew, jobs.size()));
        Produced result = producer.send(
                first.partition(), Batch.of(batch.stream().map(Job::record).toList()));
        if (!result.acknowledged()) {
            return result;
        }
        for (int index = 0; index < batch.size(); index++) {
            Job job = batch.get(index);
            boolean known = result.response().getKnownRecordsList().contains(index);
            if (result.response().getKnownReported() && !result.response().getDuplicate()) {
                require(known || !job.entry().acknowledged(), "The queue did not recognize job %s.", job.id());
                require(!known || !fresh.contains(job), "The queue took the new job %s for a duplicate.", job.id());
            }
            if (known) {
                stage.reached("job: duplicate recognized");
            }
            job.entry().acknowledge();
        }
        return result;
    }

    private Job newJob(TopicPartition partition, boolean delayed) {
        String id = "job-" + jobs.size();
        NewRecord record =
                NewRecord.of(id, id).with(BrokerHeaders.ID, id).with(BrokerHeaders.PRIORITY, random.nextInt(3));
        record = Draw.oneIn(random, 5) ? record.with(BrokerHeaders.JOB_TYPE, QueueModel.JOB_TYPE) : record;
        record = Draw.oneIn(random, 6) ? QueueModel.hopeless(record) : record;
        record = delayed ? record.with(BrokerHeaders.DELIVER_AFTER, Draw.between(random, 500, 8_000)) : record;
        Job job = new Job(record, partition, recorder.enqueue(id));
        jobs.add(job);
        return job;
    }

    /** Looks up a recent job, and cancels it or runs it early if it has not ended. */
    void manage(Router router) {
        if (jobs.isEmpty()) {
            return;
        }
        Job job = Draw.oneOf(random, jobs.subList(Math.max(0, jobs.size() - RECENT), jobs.size()));
        try {
            for (JobInfo status : lookUp(router, job.partition(), List.of(job.id()))) {
                if (!ended.containsKey(job.id())) {
                    change(router, job, status, random.nextBoolean());
                }
            }
        } catch (CallFailure e) {
            e.expect(ErrorCode.LEASE_LOST, ErrorCode.UNKNOWN_SCHEDULE); // the job has moved on since the lookup
        }
    }

    private void change(Router router, Job job, JobInfo status, boolean cancel) {
        stage.note(
                queue.name() + ": " + (cancel ? "cancel " : "run now ") + job.id() + ", which is " + status.getState());
        if (cancel) {
            job.entry().unwanted();
        }
        if (status.getDueMs() == 0) {
            Settlement settlement = Settlement.newBuilder()
                    .setKind(cancel ? SettlementKind.SETTLEMENT_KIND_CANCEL : SettlementKind.SETTLEMENT_KIND_RUN_NOW)
                    .setPartition(status.getPartition())
                    .setFromOffset(status.getOffset())
                    .setToOffset(status.getOffset() + 1)
                    .build();
            CallFailure.throwIfSet(UnaryConnection.settle(router, job.partition(), List.of(settlement))
                    .getErrors(0));
        } else if (cancel) {
            router.atLeader(
                    job.partition(),
                    SchedulesGrpc.getCancelMethod(),
                    CancelScheduledRequest.newBuilder()
                            .setTopic(queue.name())
                            .setPartition(status.getPartition())
                            .setOffset(status.getOffset())
                            .build());
        } else {
            router.atLeader(
                    job.partition(),
                    SchedulesGrpc.getDeliverNowMethod(),
                    DeliverNowRequest.newBuilder()
                            .setTopic(queue.name())
                            .setPartition(status.getPartition())
                            .setOffset(status.getOffset())
                            .build());
        }
        if (cancel) {
            job.entry().cancelled();
            stage.note(queue.name() + ": cancelled " + job.id());
            stage.reached("job: cancelled");
        }
    }

    /** Looks jobs up by id, and checks that none has left a final state. */
    List<JobInfo> lookUp(Router router, TopicPartition partition, List<String> ids) {
        List<JobInfo> found = search(router, partition, JobsRequest.newBuilder().addAllIds(ids));
        for (JobInfo job : found) {
            boolean terminal = job.getState() == JobState.JOB_STATE_COMPLETED
                    || job.getState() == JobState.JOB_STATE_DEAD
                    || job.getState() == JobState.JOB_STATE_CANCELLED;
            JobState before = terminal ? ended.putIfAbsent(job.getId(), job.getState()) : null;
            require(before == null || before == job.getState(), "A job that was %s is now %s", before, job);
        }
        return found;
    }

    /** Returns all pages of a query's results in one partition. */
    List<JobInfo> search(Router router, TopicPartition partition, JobsRequest.Builder query) {
        List<JobInfo> found = new ArrayList<>();
        for (long from = 0; from >= 0; ) {
            JobsRequest request = query.setQueue(queue.name())
                    .putFromOffsets(partition.partition(), from)
                    .build();
            JobsResponse page = router.atLeader(partition, node -> {
                JobsResponse response = router.call(node, QueuesGrpc.getJobsMethod(), request);
                if (!response.getPartitionsList().contains(partition.partition())) {
                    throw CallFailure.of(ErrorCode.NOT_LEADER, "Broker " + node + " does not lead " + partition + ".");
                }
                return response;
            });
            found.addAll(page.getJobsList());
            from = page.getNextOffsetsOrDefault(partition.partition(), -1);
        }
        return found;
    }
}
