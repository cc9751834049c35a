package io.gq.client.internal;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.KafkaCoded;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.ResourceType;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.security.UserDescription;
import io.gq.proto.v1.AclBinding;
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
import io.gq.proto.v1.ListTenantsRequest;
import io.gq.proto.v1.ListTenantsResponse;
import io.gq.proto.v1.ListTokensRequest;
import io.gq.proto.v1.ListUsersRequest;
import io.gq.proto.v1.ListUsersResponse;
import io.gq.proto.v1.QuotaEntityInfo;
import io.gq.proto.v1.RestoreSecurityRequest;
import io.gq.proto.v1.RevokeTokenRequest;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.SetPasswordRequest;
import io.gq.proto.v1.SetSecurityModeRequest;
import io.gq.proto.v1.TenantInfo;
import io.gq.proto.v1.TokenInfo;
import io.gq.proto.v1.UserInfo;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The calls of {@link io.gq.client.admin.Security}, with their messages. Thread-safe. */
public final class SecurityCalls {

    /** Calls any broker, with retries. */
    public interface Caller {
        <Q, R> R call(MethodDescriptor<Q, R> method, Q request);
    }

    private final Caller caller;

    public SecurityCalls(Caller caller) {
        this.caller = caller;
    }

    public DescribeSecurityResponse status() {
        return caller.call(SecurityGrpc.getDescribeMethod(), DescribeSecurityRequest.getDefaultInstance());
    }

    public void setMode(SecurityMode mode) {
        caller.call(
                SecurityGrpc.getSetModeMethod(),
                SetSecurityModeRequest.newBuilder().setMode(mode.label()).build());
    }

    public void createUser(User user, Optional<String> password) {
        CreateUserRequest.Builder request = CreateUserRequest.newBuilder()
                .setUser(UserInfo.newBuilder()
                        .setName(user.name())
                        .setSuperuser(user.superuser())
                        .setTenantAdmin(user.tenantAdmin())
                        .setDisabled(user.disabled())
                        .setCertificateLogin(user.certificateLogin())
                        .addAllRoles(user.roles()));
        password.ifPresent(request::setPassword);
        caller.call(SecurityGrpc.getCreateUserMethod(), request.build());
    }

    public void alterUser(String name, UserChange change) {
        AlterUserRequest.Builder request = AlterUserRequest.newBuilder().setName(name);
        Optional.ofNullable(change.superuser()).ifPresent(request::setSuperuser);
        Optional.ofNullable(change.tenantAdmin()).ifPresent(request::setTenantAdmin);
        Optional.ofNullable(change.disabled()).ifPresent(request::setDisabled);
        Optional.ofNullable(change.certificateLogin()).ifPresent(request::setCertificateLogin);
        Optional.ofNullable(change.roles())
                .ifPresent(roles -> request.getRolesBuilder().addAllNames(roles));
        caller.call(SecurityGrpc.getAlterUserMethod(), request.build());
    }

    public void setPassword(String name, String password) {
        caller.call(
                SecurityGrpc.getSetPasswordMethod(),
                SetPasswordRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
    }

    public void deleteUser(String name) {
        caller.call(
                SecurityGrpc.getDeleteUserMethod(),
                DeleteUserRequest.newBuilder().setName(name).build());
    }

    public List<UserDescription> users() {
        return caller
                .call(SecurityGrpc.getListUsersMethod(), ListUsersRequest.getDefaultInstance())
                .getUsersList()
                .stream()
                .map(SecurityCalls::user)
                .toList();
    }

    public Token.Issued createToken(String owner, String description, Duration lifetime) {
        CreateTokenResponse created = caller.call(
                SecurityGrpc.getCreateTokenMethod(),
                CreateTokenRequest.newBuilder()
                        .setOwner(owner)
                        .setDescription(description)
                        .setLifetimeMs(
                                lifetime.plusNanos(999_999).toMillis()) // rounding down to 0 would make it unlimited
                        .build());
        return new Token.Issued(token(created.getToken()), created.getText());
    }

    public void revokeToken(String id) {
        caller.call(
                SecurityGrpc.getRevokeTokenMethod(),
                RevokeTokenRequest.newBuilder().setId(id).build());
    }

    public List<Token> tokens() {
        return caller
                .call(SecurityGrpc.getListTokensMethod(), ListTokensRequest.getDefaultInstance())
                .getTokensList()
                .stream()
                .map(SecurityCalls::token)
                .toList();
    }

    public void createAcls(List<Acl> acls) {
        caller.call(
                SecurityGrpc.getCreateAclsMethod(),
                AclList.newBuilder()
                        .addAllAcls(acls.stream()
                                .map(AclFilter::of)
                                .map(SecurityCalls::binding)
                                .toList())
                        .build());
    }

    public List<Acl> deleteAcls(List<AclFilter> filters) {
        return acls(caller.call(
                SecurityGrpc.getDeleteAclsMethod(),
                DeleteAclsRequest.newBuilder()
                        .addAllFilters(
                                filters.stream().map(SecurityCalls::binding).toList())
                        .build()));
    }

    public List<Acl> acls(AclFilter filter) {
        return acls(caller.call(
                SecurityGrpc.getListAclsMethod(),
                ListAclsRequest.newBuilder().setFilter(binding(filter)).build()));
    }

    public void alterQuota(QuotaEntity entity, Map<String, Double> set, Set<String> unset) {
        QuotaEntityInfo.Builder info = QuotaEntityInfo.newBuilder()
                .setUser(text(entity.user()))
                .setClientId(text(entity.clientId()))
                .setIp(text(entity.ip()));
        caller.call(
                SecurityGrpc.getAlterQuotaMethod(),
                AlterQuotaRequest.newBuilder()
                        .setEntity(info)
                        .putAllSet(set)
                        .addAllUnset(unset)
                        .build());
    }

    public List<Quota> quotas() {
        return caller
                .call(SecurityGrpc.getListQuotasMethod(), ListQuotasRequest.getDefaultInstance())
                .getQuotasList()
                .stream()
                .map(quota -> new Quota(
                        new QuotaEntity(
                                orNull(quota.getEntity().getUser()),
                                orNull(quota.getEntity().getClientId()),
                                orNull(quota.getEntity().getIp())),
                        quota.getLimitsMap()))
                .toList();
    }

    public void putTenant(Tenant tenant) {
        caller.call(
                SecurityGrpc.getPutTenantMethod(),
                TenantInfo.newBuilder()
                        .setName(tenant.name())
                        .setTopicsMax(tenant.topicsMax())
                        .setPartitionsMax(tenant.partitionsMax())
                        .setBytesMax(tenant.bytesMax())
                        .build());
    }

    public void deleteTenant(String name) {
        caller.call(
                SecurityGrpc.getDeleteTenantMethod(),
                DeleteTenantRequest.newBuilder().setName(name).build());
    }

    public Map<Tenant, TenantUsage> tenants() {
        ListTenantsResponse response =
                caller.call(SecurityGrpc.getListTenantsMethod(), ListTenantsRequest.getDefaultInstance());
        Map<Tenant, TenantUsage> tenants = new LinkedHashMap<>();
        for (TenantInfo tenant : response.getTenantsList()) {
            ListTenantsResponse.Usage usage =
                    response.getUsageOrDefault(tenant.getName(), ListTenantsResponse.Usage.getDefaultInstance());
            tenants.put(
                    new Tenant(
                            tenant.getName(), tenant.getTopicsMax(), tenant.getPartitionsMax(), tenant.getBytesMax()),
                    new TenantUsage(usage.getTopics(), usage.getPartitions(), usage.getBytes()));
        }
        return Collections.unmodifiableMap(tenants);
    }

    public void restore(ByteBuffer entries) {
        caller.call(
                SecurityGrpc.getRestoreMethod(),
                RestoreSecurityRequest.newBuilder()
                        .setEntries(ByteString.copyFrom(entries.duplicate()))
                        .build());
    }

    private static UserDescription user(ListUsersResponse.Entry entry) {
        UserInfo user = entry.getUser();
        Map<ScramMechanism, Integer> iterations = new HashMap<>();
        entry.getScramIterationsMap()
                .forEach((name, count) ->
                        ScramMechanism.named(name).ifPresent(mechanism -> iterations.put(mechanism, count)));
        return new UserDescription(
                new User(
                        user.getName(),
                        user.getSuperuser(),
                        user.getTenantAdmin(),
                        user.getDisabled(),
                        user.getCertificateLogin(),
                        user.getRolesList()),
                entry.getTenant(),
                iterations);
    }

    private static Token token(TokenInfo token) {
        return new Token(
                token.getId(), token.getOwner(), token.getDescription(), token.getCreatedMs(), token.getExpiresMs());
    }

    private static AclBinding binding(AclFilter filter) {
        if ("".equals(filter.name()) || "".equals(filter.principal()) || "".equals(filter.host())) {
            // On the wire it would match every ACL.
            throw new GqException(
                    ErrorCode.INVALID_REQUEST, "The name, principal and host of an ACL filter must not be empty.");
        }
        return AclBinding.newBuilder()
                .setResourceType(code(filter.resourceType()))
                .setName(text(filter.name()))
                .setPattern(code(filter.pattern()))
                .setPrincipal(text(filter.principal()))
                .setHost(text(filter.host()))
                .setOperation(code(filter.operation()))
                .setPermission(code(filter.permission()))
                .build();
    }

    public static List<Acl> acls(AclList list) {
        return list.getAclsList().stream()
                .map(acl -> new Acl(
                        KafkaCoded.of(ResourceType.class, acl.getResourceType()),
                        acl.getName(),
                        KafkaCoded.of(PatternType.class, acl.getPattern()),
                        acl.getPrincipal(),
                        acl.getHost(),
                        KafkaCoded.of(Operation.class, acl.getOperation()),
                        KafkaCoded.of(Permission.class, acl.getPermission())))
                .toList();
    }

    private static int code(@Nullable KafkaCoded constant) {
        return constant == null ? 0 : constant.code();
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
