package io.gq.simulation.workload.admin;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CommittedGroupOffsetsRequest;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.QueuesGrpc;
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
import java.util.Map;
import java.util.Optional;

/** The requests of one user: one for each service with a check of its own. A rejection is a {@link CallFailure}. */
final class UserRequests {

    enum Kind {
        METADATA,
        PRODUCE,
        FETCH,
        LEASE,
        GROUP_OFFSETS,
        ALTER_TOPIC
    }

    private static final String NAME = AccessWorkload.TOPIC;

    private final Stage stage;
    private final Router router;
    private final String user;
    private final Map<Integer, Client.Stream<ProduceRequest, ProduceResponse>> streams = new HashMap<>();

    /** @param router logged in as the user */
    UserRequests(Router router, String user) {
        this.stage = router.stage();
        this.router = router;
        this.user = user;
    }

    /** Each broker has one caller at a time. */
    void send(int node, Kind kind) {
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
            case GROUP_OFFSETS -> groupOffsets(node);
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

    private void groupOffsets(int node) {
        try {
            router.call(
                    node,
                    GroupsGrpc.getCommittedMethod(),
                    CommittedGroupOffsetsRequest.newBuilder().setGroup(NAME).build());
        } catch (CallFailure e) {
            if (!e.is(ErrorCode.UNKNOWN_GROUP)) { // only a caller with permission learns that
                throw e;
            }
        }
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
