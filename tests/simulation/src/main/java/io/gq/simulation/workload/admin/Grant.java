package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CreateTokenRequest;
import io.gq.proto.v1.CreateTokenResponse;
import io.gq.proto.v1.CreateUserRequest;
import io.gq.proto.v1.DeleteAclsRequest;
import io.gq.proto.v1.DeleteUserRequest;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.RevokeTokenRequest;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.UserInfo;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A user whose token may write to the topic, until that is withdrawn for good. */
final class Grant {

    private static final int TOPIC_RESOURCE = 2;
    private static final int LITERAL = 3;
    private static final int ALL_OPERATIONS = 2;
    private static final int DENY = 2;
    private static final int ALLOW = 3;

    private final Stage stage;
    private final Operator operator;
    private final String user;
    private final CreateTokenResponse token;
    private final Router router;
    private final Map<Integer, Client.Stream<ProduceRequest, ProduceResponse>> streams = new HashMap<>();
    private final Set<Integer> informed = new HashSet<>();

    /** A metadata version that includes the withdrawal. */
    private long withdrawnVersion = Long.MAX_VALUE;

    private Grant(Stage stage, Operator operator, String user, CreateTokenResponse token) {
        this.stage = stage;
        this.operator = operator;
        this.user = user;
        this.token = token;
        this.router = new Router(stage, operator.router().client().withToken(token.getText()), Duration.ZERO);
    }

    /** Returns empty unless every step was acknowledged. */
    static Optional<Grant> create(Stage stage, Operator operator, String user) {
        int node = operator.router().anyBroker();
        CreateUserRequest create = CreateUserRequest.newBuilder()
                .setUser(UserInfo.newBuilder().setName(user))
                .build();
        if (operator.changeAt(node, SecurityGrpc.getCreateUserMethod(), create) != Operator.Outcome.DONE
                || operator.changeAt(
                                node,
                                SecurityGrpc.getCreateAclsMethod(),
                                AclList.newBuilder().addAcls(acl(user, ALLOW)).build())
                        != Operator.Outcome.DONE) {
            return Optional.empty();
        }
        CreateTokenRequest request =
                CreateTokenRequest.newBuilder().setOwner(user).build();
        return operator.read(() -> operator.router().call(node, SecurityGrpc.getCreateTokenMethod(), request))
                .map(token -> new Grant(stage, operator, user, token));
    }

    private static AclBinding acl(String user, int permission) {
        return AclBinding.newBuilder()
                .setResourceType(TOPIC_RESOURCE)
                .setName(AccessWorkload.TOPIC)
                .setPattern(LITERAL)
                .setPrincipal("User:" + user)
                .setHost("*")
                .setOperation(ALL_OPERATIONS)
                .setPermission(permission)
                .build();
    }

    /** Repeats one way of withdrawing the access until a broker acknowledges it. */
    void withdraw() {
        int way = stage.random().nextInt(5);
        while (withdrawnVersion == Long.MAX_VALUE) {
            int node = operator.router().anyBroker();
            if (withdrawAt(node, way) == Operator.Outcome.DONE) {
                informed.add(node);
                withdrawnVersion = versionAt(node).orElse(Long.MAX_VALUE);
            } else {
                way = 0; // the only way that is acknowledged again after an earlier attempt took effect
                stage.pause(Duration.ofMillis(500));
            }
        }
    }

    private Operator.Outcome withdrawAt(int node, int way) {
        ErrorCode[] lagging = {ErrorCode.UNKNOWN_USER, ErrorCode.UNKNOWN_TOKEN};
        return switch (way) {
            case 0 ->
                operator.changeAt(
                        node,
                        SecurityGrpc.getCreateAclsMethod(),
                        AclList.newBuilder().addAcls(acl(user, DENY)).build());
            case 1 ->
                operator.changeAt(
                        node,
                        SecurityGrpc.getDeleteAclsMethod(),
                        DeleteAclsRequest.newBuilder()
                                .addFilters(acl(user, ALLOW))
                                .build());
            case 2 ->
                operator.changeAt(
                        node,
                        SecurityGrpc.getAlterUserMethod(),
                        AlterUserRequest.newBuilder()
                                .setName(user)
                                .setDisabled(true)
                                .build(),
                        lagging);
            case 3 ->
                operator.changeAt(
                        node,
                        SecurityGrpc.getDeleteUserMethod(),
                        DeleteUserRequest.newBuilder().setName(user).build(),
                        lagging);
            default ->
                operator.changeAt(
                        node,
                        SecurityGrpc.getRevokeTokenMethod(),
                        RevokeTokenRequest.newBuilder()
                                .setId(token.getToken().getId())
                                .build(),
                        lagging);
        };
    }

    private Optional<Long> versionAt(int node) {
        MetadataRequest request =
                MetadataRequest.newBuilder().addTopics(AccessWorkload.TOPIC).build();
        return operator.read(() -> operator.router()
                .call(node, BrokerGrpc.getMetadataMethod(), request)
                .getImageVersion());
    }

    boolean hasSeenWithdrawal(int node) {
        if (!informed.contains(node)
                && withdrawnVersion != Long.MAX_VALUE
                && versionAt(node).orElse(-1L) >= withdrawnVersion) {
            informed.add(node);
        }
        return informed.contains(node);
    }

    /** Makes a request as the user, and returns whether it succeeded. Each broker has one caller at a time. */
    boolean probe(int node) {
        boolean withdrawn = hasSeenWithdrawal(node);
        try {
            if (stage.random().nextBoolean()) {
                router.lookUp(node, AccessWorkload.TOPIC);
            } else {
                produce(node);
            }
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNAUTHENTICATED, ErrorCode.UNAUTHORIZED);
            if (withdrawn && !e.temporary()) {
                stage.reached("access: rejected after the withdrawal");
            }
            return false;
        }
        stage.note(user + " is admitted at broker " + node);
        require(!withdrawn, "A request of %s succeeded at broker %s, which had seen the access withdrawn.", user, node);
        return true;
    }

    private void produce(int node) {
        var stream = streams.computeIfAbsent(node, unused -> router.client().open(node, BrokerGrpc.getProduceMethod()));
        stream.send(ProduceRequest.newBuilder()
                .setTopic(Topic.ref(new TopicPartition(AccessWorkload.TOPIC, 0)))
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

    @Override
    public String toString() {
        return user;
    }
}
