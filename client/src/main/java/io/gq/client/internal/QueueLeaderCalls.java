package io.gq.client.internal;

import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.ListDeadLettersRequest;
import io.gq.proto.v1.ListDeadLettersResponse;
import io.gq.proto.v1.PurgeQueueRequest;
import io.gq.proto.v1.PurgeQueueResponse;
import io.gq.proto.v1.QueueWorkersRequest;
import io.gq.proto.v1.QueueWorkersResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import java.time.Duration;
import java.util.List;

/** Sends administrative queue requests to the leaders of a topic's partitions. Thread-safe. */
public final class QueueLeaderCalls {

    private final LeaderCalls leaders;

    public QueueLeaderCalls(ClientRuntime runtime, String topic, Duration timeout) {
        this.leaders = new LeaderCalls(runtime, topic, timeout);
    }

    public List<JobsResponse> jobs(JobsRequest request) {
        return leaders.all(QueuesGrpc.getJobsMethod(), request, JobsResponse::getPartitionsList);
    }

    public JobsResponse jobs(int partition, JobsRequest request) {
        return leaders.slow(partition, QueuesGrpc.getJobsMethod(), request);
    }

    public List<QueueWorkersResponse> workers(QueueWorkersRequest request) {
        return leaders.all(QueuesGrpc.getWorkersMethod(), request, QueueWorkersResponse::getPartitionsList);
    }

    public PurgeQueueResponse purge(PurgeQueueRequest request) {
        return leaders.slow(request.getPartition(), QueuesGrpc.getPurgeMethod(), request);
    }

    public ListDeadLettersResponse listDeadLetters(ListDeadLettersRequest request) {
        return leaders.slow(request.getScan().getPartition(), QueuesGrpc.getListDeadLettersMethod(), request);
    }

    public ResolveDeadLettersResponse redrive(ResolveDeadLettersRequest request) {
        return leaders.slow(request.getScan().getPartition(), QueuesGrpc.getRedriveMethod(), request);
    }

    public ResolveDeadLettersResponse discard(ResolveDeadLettersRequest request) {
        return leaders.slow(request.getScan().getPartition(), QueuesGrpc.getDiscardMethod(), request);
    }
}
