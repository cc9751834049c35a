package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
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
import io.gq.proto.v1.RevokeTokenRequest;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.UserInfo;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A user whose token may use every resource of the workload, until one or all of them are withdrawn for good. */
final class Grant {

    private static final List<UserRequests.Resource> ALL = List.of(UserRequests.Resource.values());
    private static final int LITERAL = 3;
    private static final int ALL_OPERATIONS = 2;
    private static final int DENY = 2;
    private static final int ALLOW = 3;

    private final Stage stage;
    private final Operator operator;
    private final String user;
    private final CreateTokenResponse token;
    private final UserRequests requests;
    private final Set<Integer> informed = new HashSet<>();

    private List<UserRequests.Resource> withdrawn = List.of();

    /** A metadata version that includes the withdrawal. */
    private long withdrawnVersion = Long.MAX_VALUE;

    private Grant(Stage stage, Operator operator, Topic topic, String user, CreateTokenResponse token) {
        this.stage = stage;
        this.operator = operator;
        this.user = user;
        this.token = token;
        this.requests = new UserRequests(
                new Router(stage, operator.router().client().withToken(token.getText()), Duration.ZERO), topic, user);
    }

    /** Returns empty unless every step was acknowledged. */
    static Optional<Grant> create(Stage stage, Operator operator, Topic topic, String user) {
        int node = operator.router().anyBroker();
        CreateUserRequest create = CreateUserRequest.newBuilder()
                .setUser(UserInfo.newBuilder().setName(user))
                .build();
        if (operator.changeAt(node, SecurityGrpc.getCreateUserMethod(), create) != Operator.Outcome.DONE
                || operator.changeAt(
                                node,
                                SecurityGrpc.getCreateAclsMethod(),
                                AclList.newBuilder()
                                        .addAllAcls(acls(user, ALLOW, ALL))
                                        .build())
                        != Operator.Outcome.DONE) {
            return Optional.empty();
        }
        CreateTokenRequest request =
                CreateTokenRequest.newBuilder().setOwner(user).build();
        return operator.read(() -> operator.router().call(node, SecurityGrpc.getCreateTokenMethod(), request))
                .map(token -> new Grant(stage, operator, topic, user, token));
    }

    private static List<AclBinding> acls(String user, int permission, List<UserRequests.Resource> resources) {
        return resources.stream()
                .map(resource -> acl(user, permission, resource.aclType))
                .toList();
    }

    private static AclBinding acl(String user, int permission, int resourceType) {
        return AclBinding.newBuilder()
                .setResourceType(resourceType)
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
        // An ACL is withdrawn for one resource, or else the check of one could hide a missing check of another.
        withdrawn = way < 2 ? List.of(Draw.oneOf(stage.random(), ALL)) : ALL;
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
                        AclList.newBuilder()
                                .addAllAcls(acls(user, DENY, withdrawn))
                                .build());
            case 1 ->
                operator.changeAt(
                        node,
                        SecurityGrpc.getDeleteAclsMethod(),
                        DeleteAclsRequest.newBuilder()
                                .addAllFilters(acls(user, ALLOW, withdrawn))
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

        UserRequests.Kind kind = Draw.oneOf(stage.random(), List.of(UserRequests.Kind.values()));
        boolean forbidden = hasSeenWithdrawal(node) && kind.needs.stream().anyMatch(withdrawn::contains);
        try {
            requests.send(node, kind);
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNAUTHENTICATED, ErrorCode.UNAUTHORIZED);
            if (forbidden && !e.temporary()) {
                stage.reached("access: " + kind + " rejected after the withdrawal");
            }
            return false;
        }
        stage.note(user + " is admitted at broker " + node + " for " + kind);
        stage.reached("access: " + kind + " admitted");
        require(!forbidden, "%s of %s succeeded at broker %s, which had seen the access withdrawn.", kind, user, node);
        return true;
    }

    @Override
    public String toString() {
        return user;
    }
}
