package io.gq.client.fake;

import io.gq.client.internal.LoadCalls;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.CreateQueueResponse;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.DeleteQueueResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.PurgeQueueRequest;
import io.gq.proto.v1.PurgeQueueResponse;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SaveStepsResponse;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.TopicRef;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.grpc.stub.StreamObserver;
import java.util.UUID;

/** Queues with one partition, whose records come from {@link FakeLeases}. */
final class FakeQueueService extends QueuesGrpc.QueuesImplBase {

    private final FakeCluster cluster;
    private final FakeAdminService admin;

    /** @param admin answers in the way of the same broker */
    FakeQueueService(FakeCluster cluster, FakeAdminService admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    @Override
    public void create(CreateQueueRequest q, StreamObserver<CreateQueueResponse> out) {
        admin.answer(out, () -> {
            QueueInfo queue = QueueInfo.newBuilder()
                    .setName(q.getName())
                    .setQueueId(LoadCalls.bytes(UUID.randomUUID()))
                    .setTopic(TopicRef.newBuilder().setName(q.getTopic()))
                    .setPartitions(1)
                    .setLeaseMs(q.getLeaseMs())
                    .setJobs(q.getJobs())
                    .setPriorities(q.getPriorities())
                    .build();
            if (q.getValidateOnly()) {
                return CreateQueueResponse.getDefaultInstance();
            }
            if (cluster.queues.putIfAbsent(q.getName(), queue) != null) {
                throw new BrokerException(ErrorCode.QUEUE_EXISTS, "queue: " + q.getName());
            }
            cluster.queuesFromStart.put(q.getName(), q.getFromStart());
            cluster.maybeLoseAnswer();
            return CreateQueueResponse.newBuilder().setQueue(queue).build();
        });
    }

    @Override
    public void delete(DeleteQueueRequest q, StreamObserver<DeleteQueueResponse> out) {
        admin.answer(out, () -> {
            if (cluster.queues.remove(q.getName()) == null) {
                throw new BrokerException(ErrorCode.UNKNOWN_QUEUE, "queue: " + q.getName());
            }
            cluster.maybeLoseAnswer();
            return DeleteQueueResponse.getDefaultInstance();
        });
    }

    @Override
    public void list(ListQueuesRequest q, StreamObserver<ListQueuesResponse> out) {
        admin.answer(
                out,
                () -> ListQueuesResponse.newBuilder()
                        .setFeatureLevel(cluster.featureLevel)
                        .addAllQueues(cluster.queues.values().stream()
                                .filter(queue ->
                                        q.getName().isEmpty() || q.getName().equals(queue.getName()))
                                .toList())
                        .build());
    }

    @Override
    public void purge(PurgeQueueRequest q, StreamObserver<PurgeQueueResponse> out) {
        admin.answer(
                out,
                () -> PurgeQueueResponse.newBuilder()
                        .setPurged(cluster.backlog().purge())
                        .build());
    }

    @Override
    public void depth(QueueDepthRequest q, StreamObserver<QueueDepthResponse> out) {
        admin.answer(
                out,
                () -> QueueDepthResponse.newBuilder()
                        .addPartitions(QueuePartitionDepth.getDefaultInstance())
                        .build());
    }

    @Override
    public void lease(LeaseRequest q, StreamObserver<LeaseResponse> out) {
        cluster.leases().lease(q, out);
    }

    @Override
    public StreamObserver<WorkRequest> work(StreamObserver<WorkResponse> out) {
        return cluster.leases().work(out);
    }

    @Override
    public void saveSteps(SaveStepsRequest q, StreamObserver<SaveStepsResponse> out) {
        cluster.steps().save(q, out, cluster.leases());
    }

    @Override
    public void settle(SettleRequest q, StreamObserver<SettleResponse> out) {
        cluster.leases().settle(q, out);
    }
}
