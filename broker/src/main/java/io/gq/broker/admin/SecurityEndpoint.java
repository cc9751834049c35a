package io.gq.broker.admin;

import io.gq.broker.grpc.Answers;
import io.gq.controller.image.SecurityWire;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.UserDescription;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.AlterQuotaRequest;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.proto.v1.CreateTokenRequest;
import io.gq.proto.v1.CreateTokenResponse;
import io.gq.proto.v1.CreateUserRequest;
import io.gq.proto.v1.DeleteAclsRequest;
import io.gq.proto.v1.DeleteTenantRequest;
import io.gq.proto.v1.DeleteUserRequest;
import io.gq.proto.v1.DescribeSecurityRequest;
import io.gq.proto.v1.DescribeSecurityResponse;
import io.gq.proto.v1.ListAclsRequest;
import io.gq.proto.v1.ListQuotasRequest;
import io.gq.proto.v1.ListQuotasResponse;
import io.gq.proto.v1.ListTenantsRequest;
import io.gq.proto.v1.ListTenantsResponse;
import io.gq.proto.v1.ListTokensRequest;
import io.gq.proto.v1.ListTokensResponse;
import io.gq.proto.v1.ListUsersRequest;
import io.gq.proto.v1.ListUsersResponse;
import io.gq.proto.v1.RestoreSecurityRequest;
import io.gq.proto.v1.RevokeTokenRequest;
import io.gq.proto.v1.SecurityChanged;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.SetPasswordRequest;
import io.gq.proto.v1.SetSecurityModeRequest;
import io.gq.proto.v1.TenantInfo;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Translates the gRPC service {@code Security} into calls of {@link SecurityAdminService}. */
public final class SecurityEndpoint extends SecurityGrpc.SecurityImplBase {

    private final SecurityAdminService admin;
    private final Function<Tenant, TenantUsage> usage;

    public SecurityEndpoint(SecurityAdminService admin, Function<Tenant, TenantUsage> usage) {
        this.usage = usage;
        this.admin = admin;
    }

    @Override
    public void describe(DescribeSecurityRequest request, StreamObserver<DescribeSecurityResponse> out) {
        Answers.read(out, caller -> {
            SecurityAdminService.Status status = admin.status(caller);
            return DescribeSecurityResponse.newBuilder()
                    .setMode(status.mode().label())
                    .setConfiguredMode(status.configuredMode().label())
                    .addAllExposedListeners(status.exposedListeners())
                    .setPrincipal(caller.toString())
                    .build();
        });
    }

    @Override
    public void setMode(SetSecurityModeRequest request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.setMode(caller, SecurityMode.parse(request.getMode())));
    }

    @Override
    public void createUser(CreateUserRequest request, StreamObserver<SecurityChanged> out) {
        change(
                out,
                caller -> request.hasPassword()
                        ? admin.createUser(
                                confidential(caller), SecurityWire.user(request.getUser()), request.getPassword())
                        : admin.createUser(caller, SecurityWire.user(request.getUser()), null));
    }

    @Override
    public void alterUser(AlterUserRequest request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.alterUser(caller, request.getName(), SecurityWire.change(request)));
    }

    @Override
    public void setPassword(SetPasswordRequest request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.setPassword(confidential(caller), request.getName(), request.getPassword()));
    }

    @Override
    public void deleteUser(DeleteUserRequest request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.deleteUser(caller, request.getName()));
    }

    @Override
    public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> out) {
        Answers.read(out, caller -> {
            ListUsersResponse.Builder response = ListUsersResponse.newBuilder();
            for (UserDescription user : admin.users(caller)) {
                String name = user.user().name();
                if (!request.getName().isEmpty() && !request.getName().equals(name)) {
                    continue;
                }
                ListUsersResponse.Entry.Builder entry = response.addUsersBuilder()
                        .setId(admin.idOf(Identity.Kind.USER, name))
                        .setUser(SecurityWire.user(user.user()))
                        .setTenant(user.tenant());
                user.scramIterations()
                        .forEach((mechanism, count) -> entry.putScramIterations(mechanism.saslName(), count));
            }
            return response.build();
        });
    }

    @Override
    public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> out) {
        Answers.respond(
                out,
                caller -> admin.createToken(
                        confidential(caller),
                        request.getOwner(),
                        request.getDescription(),
                        Duration.ofMillis(request.getLifetimeMs())),
                issued -> CreateTokenResponse.newBuilder()
                        .setToken(SecurityWire.token(issued.token()))
                        .setText(issued.text())
                        .build());
    }

    @Override
    public void revokeToken(RevokeTokenRequest request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.revokeToken(caller, request.getId()));
    }

    @Override
    public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> out) {
        Answers.read(
                out,
                caller -> ListTokensResponse.newBuilder()
                        .addAllTokens(admin.tokens(caller).stream()
                                .map(SecurityWire::token)
                                .toList())
                        .build());
    }

    @Override
    public void createAcls(AclList request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.createAcls(caller, SecurityWire.acls(request)));
    }

    @Override
    public void deleteAcls(DeleteAclsRequest request, StreamObserver<AclList> out) {
        Answers.respond(
                out,
                caller -> admin.deleteAcls(
                        caller,
                        request.getFiltersList().stream()
                                .map(SecurityWire::filter)
                                .toList()),
                deleted -> SecurityWire.acls(
                        deleted.stream().flatMap(List::stream).distinct().toList()));
    }

    @Override
    public void listAcls(ListAclsRequest request, StreamObserver<AclList> out) {
        Answers.read(out, caller -> SecurityWire.acls(admin.acls(caller, SecurityWire.filter(request.getFilter()))));
    }

    @Override
    public void alterQuota(AlterQuotaRequest request, StreamObserver<SecurityChanged> out) {
        change(
                out,
                caller -> admin.alterQuota(
                        caller,
                        SecurityWire.entity(request.getEntity()),
                        request.getSetMap(),
                        Set.copyOf(request.getUnsetList()),
                        request.getValidateOnly()));
    }

    @Override
    public void listQuotas(ListQuotasRequest request, StreamObserver<ListQuotasResponse> out) {
        Answers.read(
                out,
                caller -> ListQuotasResponse.newBuilder()
                        .addAllQuotas(admin.quotas(caller).stream()
                                .map(SecurityWire::quota)
                                .toList())
                        .build());
    }

    @Override
    public void putTenant(TenantInfo request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.putTenant(caller, SecurityWire.tenant(request)));
    }

    @Override
    public void deleteTenant(DeleteTenantRequest request, StreamObserver<SecurityChanged> out) {
        change(out, caller -> admin.deleteTenant(caller, request.getName()));
    }

    @Override
    public void listTenants(ListTenantsRequest request, StreamObserver<ListTenantsResponse> out) {
        Answers.read(out, caller -> {
            ListTenantsResponse.Builder response = ListTenantsResponse.newBuilder();
            for (Tenant tenant : admin.tenants(caller)) {
                TenantUsage used = usage.apply(tenant);
                response.addTenants(SecurityWire.tenant(tenant))
                        .putIds(tenant.name(), admin.idOf(Identity.Kind.TENANT, tenant.name()))
                        .putUsage(
                                tenant.name(),
                                ListTenantsResponse.Usage.newBuilder()
                                        .setTopics(used.topics())
                                        .setPartitions(used.partitions())
                                        .setBytes(used.bytes())
                                        .build());
            }
            return response.build();
        });
    }

    @Override
    public void restore(RestoreSecurityRequest request, StreamObserver<SecurityChanged> out) {
        change(
                out,
                caller ->
                        admin.restore(confidential(caller), request.getEntries().asReadOnlyByteBuffer()));
    }

    private static Principal confidential(Principal caller) {
        caller.origin().requireConfidential();
        return caller;
    }

    private static void change(StreamObserver<SecurityChanged> out, Function<Principal, CompletableFuture<Void>> call) {
        Answers.respond(out, call, done -> SecurityChanged.getDefaultInstance());
    }
}
