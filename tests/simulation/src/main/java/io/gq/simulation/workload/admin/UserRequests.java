package io.gq.simulation.workload.admin;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CancelByKeyRequest;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommittedGroupOffsetsRequest;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.InitTransactionalProducerRequest;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaveGroupRequest;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.TransactionsGrpc;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests of one user to services that check permissions separately. A rejection is a {@link CallFailure}. */
final class UserRequests {

    /** They all have the same name. A queue counts as a group, and a producer group of half messages as a transactional id. */
    enum Resource {
        TOPIC(2),
        GROUP(3),
        TRANSACTIONAL_ID(5);

        final int aclType;

        Resource(int aclType) {
            this.aclType = aclType;
        }
    }

    enum Kind {
        METADATA(Resource.TOPIC),
        PRODUCE(Resource.TOPIC),
        FETCH(Resource.TOPIC),
        ALTER_TOPIC(Resource.TOPIC),
        CANCEL_DELAYED(Resource.TOPIC),
        LEASE(Resource.TOPIC, Resource.GROUP),
        READ_OFFSETS(Resource.GROUP),
        COMMIT_OFFSETS(Resource.TOPIC, Resource.GROUP),
        LEAVE_GROUP(Resource.GROUP),
        START_TRANSACTIONS(Resource.TRANSACTIONAL_ID),
        COMMIT_HALF_MESSAGE(Resource.TOPIC, Resource.TRANSACTIONAL_ID);

        @SuppressWarnings("ImmutableEnumChecker") // unmodifiable
        final List<Resource> needs;

        Kind(Resource... needs) {
            this.needs = List.of(needs);
        }
    }

    private static final String NAME = AccessWorkload.TOPIC;

    private final Stage stage;
    private final Router router;
    private final Topic topic;
    private final String user;
    private final Map<Integer, Client.Stream<ProduceRequest, ProduceResponse>> streams = new HashMap<>();

    /** @param router logged in as the user */
    UserRequests(Router router, Topic topic, String user) {
        this.topic = topic;
        this.stage = router.stage();
        this.router = router;
        this.user = user;
    }

    /** Each broker has one caller at a time. */
    void send(int node, Kind kind) {
        try {
            call(node, kind);
        } catch (CallFailure e) {
            // Only a caller with permission learns what is missing.
            if (!e.is(ErrorCode.UNKNOWN_GROUP, ErrorCode.UNKNOWN_MEMBER, ErrorCode.UNKNOWN_HALF_MESSAGE)) {
                throw e;
            }
        }
    }

    private void call(int node, Kind kind) {
        switch (kind) {
            case METADATA -> router.lookUp(node, NAME);
            case PRODUCE -> produce(node);
            case FETCH ->
                new LogReader(router, new TopicPartition(NAME, 0)).bytesMax(100).fetch(node, Duration.ZERO);
            case LEASE ->
                router.call(
                        node,
                        QueuesGrpc.getLeaseMethod(),
                        LeaseRequest.newBuilder()
                                .setQueue(NAME)
                                .setWorker(user)
                                .setRecordsMax(1)
                                .setBytesMax(1_000)
                                .build());
            case READ_OFFSETS ->
                router.call(
                        node,
                        GroupsGrpc.getCommittedMethod(),
                        CommittedGroupOffsetsRequest.newBuilder().setGroup(NAME).build());
            case COMMIT_OFFSETS -> commit(node);
            case LEAVE_GROUP ->
                router.call(
                        node,
                        GroupsGrpc.getLeaveMethod(),
                        LeaveGroupRequest.newBuilder()
                                .setGroup(NAME)
                                .setMemberId(user)
                                .build());
            case CANCEL_DELAYED ->
                router.call(
                        node,
                        SchedulesGrpc.getCancelByKeyMethod(),
                        CancelByKeyRequest.newBuilder().setTopic(NAME).build());
            case START_TRANSACTIONS ->
                router.call(
                        node,
                        TransactionsGrpc.getInitProducerMethod(),
                        InitTransactionalProducerRequest.newBuilder()
                                .setTransactionalId(NAME)
                                .setTimeoutMs(10_000)
                                .build());
            case COMMIT_HALF_MESSAGE ->
                router.call(
                        node,
                        HalfMessagesGrpc.getCommitMethod(),
                        HalfMessageRef.newBuilder()
                                .setTopic(NAME)
                                .setGroup(NAME)
                                .setId(user)
                                .build());
            case ALTER_TOPIC ->
                router.call(
                        node,
                        AdminGrpc.getAlterTopicMethod(),
                        AlterTopicRequest.newBuilder()
                                .setName(NAME)
                                .addUnset("segment_bytes")
                                .build());
        }
    }

    private void commit(int node) {
        CommitGroupOffsetsRequest request = CommitGroupOffsetsRequest.newBuilder()
                .setGroup(NAME)
                .addOffsets(GroupOffset.newBuilder().setTopicId(topic.id()).setName(NAME))
                .build();
        router.call(node, GroupsGrpc.getCommitMethod(), request).getErrorsList().stream()
                .filter(error -> !error.getName().isEmpty())
                .forEach(CallFailure::throwIfSet);
    }

    private void produce(int node) {
        var stream = streams.computeIfAbsent(node, unused -> router.client().open(node, BrokerGrpc.getProduceMethod()));
        stream.send(ProduceRequest.newBuilder()
                .setTopic(Topic.ref(new TopicPartition(NAME, 0)))
                .setBatch(ByteString.copyFrom(Batch.of(NewRecord.of(user)).encode(stage.wallMs())))
                .build());
        CallFailure failure = CallFailure.of(ErrorCode.TIMEOUT, "Broker " + node + " did not respond.");
        try {
            Optional<ProduceResponse> response = stream.next(Router.ATTEMPT);
            if (response.isPresent()) {
                CallFailure.throwIfSet(response.get().getError());
                return;
            }
        } catch (StatusRuntimeException e) {
            failure = CallFailure.of(e);
        }
        stream.close();
        streams.remove(node);
        throw failure;
    }
}
