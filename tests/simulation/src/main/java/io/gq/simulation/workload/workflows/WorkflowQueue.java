package io.gq.simulation.workload.workflows;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SignalRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Reply;
import io.gq.simulation.workload.workflows.JobTrail.Request;
import io.gq.simulation.workload.workflows.JobTrail.Signal;
import io.gq.simulation.workload.workflows.JobTrail.Status;
import io.gq.simulation.world.Draw;
import java.util.ArrayList;
import java.util.List;

/** The original job queue or a restored one, and the calls that several of its actors make. Each call is entered in the history. */
final class WorkflowQueue {

    private static final int IDS_MAX = 1_000;

    final Stage stage;
    final Topic topic;
    final WorkflowHistory history;
    private final long[] startOffsets;
    private int names;

    WorkflowQueue(Stage stage, Topic topic, WorkflowHistory history) {
        this.stage = stage;
        this.topic = topic;
        this.history = history;
        this.startOffsets = new long[topic.partitionsCount()];
    }

    String name() {
        return topic.name();
    }

    /** Returns an id or value that neither queue has used. */
    String unique() {
        return name() + "." + names++;
    }

    TopicPartition partitionOf(PlannedJob job) {
        return topic.partition(Math.floorMod(job.key().hashCode(), topic.partitionsCount()));
    }

    /** Sends one batch to each partition, and returns whether all were acknowledged. */
    boolean enqueue(Producer producer, List<PlannedJob> jobs) {
        jobs.forEach(history::plan);
        for (TopicPartition partition : topic.partitions()) {
            List<PlannedJob> batch = jobs.stream()
                    .filter(job -> partitionOf(job).equals(partition))
                    .toList();
            if (batch.isEmpty()) {
                continue;
            }
            stage.note(
                    name() + ": enqueue " + batch.stream().map(PlannedJob::id).toList());
            Compression compression = Draw.oneIn(stage.random(), 3) ? Compression.GZIP : Compression.NONE;
            if (!producer.send(
                            partition,
                            new Batch(batch.stream().map(PlannedJob::record).toList(), compression))
                    .acknowledged()) {
                return false;
            }
            for (PlannedJob job : batch) {
                JobTrail trail = history.plan(job);
                trail.enqueuedNs = Math.min(trail.enqueuedNs, stage.nanoTime());
            }
        }
        return true;
    }

    /** Enters a request that the caller is about to send. */
    void intend(JobTrail trail, Intent intent) {
        stage.note(name() + ": " + intent + " " + trail);
        trail.requests.add(new Request(intent, stage.nanoTime()));
    }

    /** Returns whether the signal was acknowledged. */
    boolean signal(Router router, JobTrail trail, String name, String value) {
        TopicPartition partition = partitionOf(trail.job);
        SignalRequest request = SignalRequest.newBuilder()
                .setQueue(name())
                .setPartition(partition.partition())
                .setId(trail.job.id())
                .setKey(trail.job.key())
                .setName(name)
                .setValue(value)
                .setTextValue(true)
                .build();
        Signal signal = new Signal(name, value, stage.nanoTime());
        trail.signals.add(signal);
        String event = name() + ": signal " + trail + " '" + name + "' = " + value + " -> ";
        try {
            router.atLeader(partition, QueuesGrpc.getSignalMethod(), request);
            trail.replies.add(new Reply(signal, null, stage.nanoTime()));
            stage.note(event + "acknowledged");
            return true;
        } catch (CallFailure e) {
            e.expect(ErrorCode.CONFLICT, ErrorCode.UNKNOWN_RESOURCE);
            stage.note(event + e.getMessage());
            if (e.outcomeUnknown()) {
                stage.reached("workflow: signal with an unknown outcome");
            } else {
                trail.replies.add(new Reply(signal, e.code(), stage.nanoTime()));
            }
            return false;
        }
    }

    /** Returns the statuses of those jobs that the queue knows, with their steps. */
    List<JobInfo> lookUp(Router router, List<JobTrail> trails) {
        List<JobInfo> found = new ArrayList<>();
        for (TopicPartition partition : topic.partitions()) {
            List<String> ids = trails.stream()
                    .filter(trail -> partitionOf(trail.job).equals(partition))
                    .map(trail -> trail.job.id())
                    .toList();
            for (int from = 0; from < ids.size(); from += IDS_MAX) {
                found.addAll(lookUp(router, partition, ids.subList(from, Math.min(ids.size(), from + IDS_MAX))));
            }
        }
        return found;
    }

    /** The jobs of a run fit one response. */
    private List<JobInfo> lookUp(Router router, TopicPartition partition, List<String> ids) {
        JobsRequest request = JobsRequest.newBuilder()
                .setQueue(name())
                .addAllIds(ids)
                .setPayloads(true)
                .putFromOffsets(partition.partition(), 0)
                .build();
        List<JobInfo> jobs = router.atLeader(partition, node -> {
            JobsResponse response = router.call(node, QueuesGrpc.getJobsMethod(), request);
            if (!response.getPartitionsList().contains(partition.partition())) {
                throw CallFailure.of(ErrorCode.NOT_LEADER, "Broker " + node + " does not lead " + partition + ".");
            }
            return response.getJobsList();
        });
        for (JobInfo job : jobs) {
            history.trail(job.getId()).statuses.add(new Status(job, stage.nanoTime()));
            if (job.hasPayload() && isTrimmed(job.getPartition(), job.getOffset())) {
                stage.reached("workflow: status with a payload that the log has lost");
            }
        }
        return jobs;
    }

    void readStartOffset(Router router, TopicPartition partition) {
        startOffsets[partition.partition()] =
                Log.linearizable(router, partition).startOffset();
    }

    /** As of the last {@link #readStartOffset}. */
    boolean isTrimmed(int partition, long offset) {
        return offset < startOffsets[partition];
    }
}
