package io.gq.client.admin;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.internal.AnyBroker.CallFailed;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.NamedObject;
import io.gq.client.internal.SecurityCodec;
import io.gq.core.ErrorCode;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.security.UserDescription;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.AlterQuotaRequest;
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
import io.gq.proto.v1.RestoreSecurityRequest;
import io.gq.proto.v1.RevokeTokenRequest;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.SetPasswordRequest;
import io.gq.proto.v1.SetSecurityModeRequest;
import io.gq.proto.v1.TenantInfo;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Manages users, tokens, ACLs, quotas, tenants and the security mode. This class is thread-safe.
 *
 * <p>A change returns once the cluster has recorded it; other brokers apply it moments later. It fails with UNAUTHORIZED unless the caller may
 * make it, in every mode, and with UNSUPPORTED_VERSION below feature level 3. If a response is lost, the automatic retry can fail with
 * USER_EXISTS or UNKNOWN_TOKEN although the change was made. It does not change or delete a user or tenant that has taken the name meanwhile.
 */
public final class Security {

    private final ClientRuntime runtime;
    private final Admin admin;

    /** Use {@link io.gq.client.GqClient#security}. */
    public Security(ClientRuntime runtime) {
        this(runtime, new Admin(runtime));
    }

    private Security(ClientRuntime runtime, Admin admin) {
        this.runtime = runtime;
        this.admin = admin;
    }

    /** Returns a client that applies the given timeout to each call. */
    public Security within(Duration limit) {
        return new Security(runtime, admin.within(limit));
    }

    /** Returns the API for identity providers, with the same timeout. */
    public Issuers issuers() {
        return new Issuers(admin, this::requireConfidential);
    }

    /** Returns the mode and this client's identity. */
    public SecurityStatus status() {
        DescribeSecurityResponse status =
                admin.plain(SecurityGrpc.getDescribeMethod(), DescribeSecurityRequest.getDefaultInstance());
        return new SecurityStatus(
                SecurityMode.parse(status.getMode()),
                SecurityMode.parse(status.getConfiguredMode()),
                status.getExposedListenersList(),
                status.getPrincipal());
    }

    /** Changes the mode. Enforcing fails with SECURITY_CHANGE_REJECTED unless a superuser can log in, and all brokers run with mutual TLS. */
    public void setMode(SecurityMode mode) {
        admin.plain(
                SecurityGrpc.getSetModeMethod(),
                SetSecurityModeRequest.newBuilder().setMode(mode.label()).build());
    }

    /** Creates a user without a password, for logins with tokens or a certificate. */
    public void createUser(User user) {
        admin.plain(SecurityGrpc.getCreateUserMethod(), creation(user).build());
    }

    /** Creates a user with a password of 8 to 1,024 printable ASCII characters. It needs TLS or loopback. */
    public void createUser(User user, String password) {
        requireConfidential();
        sendPassword(
                SecurityGrpc.getCreateUserMethod(),
                creation(user).setPassword(password).build());
    }

    /** Changes a user. Disabling a user ends that user's sessions. */
    public void alterUser(String name, UserChange change) {
        admin.plain(
                admin.bound(SecurityGrpc.getAlterUserMethod(), NamedObject.user(name)),
                SecurityCodec.change(name, change));
    }

    /** Replaces a password, and ends the sessions that used the old one. It needs TLS or loopback. */
    public void setPassword(String name, String password) {
        sendPassword(
                boundToUser(SecurityGrpc.getSetPasswordMethod(), name, requireConfidential()),
                SetPasswordRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
    }

    /** Deletes a user with all of that user's tokens, ACLs and quotas. */
    public void deleteUser(String name) {
        admin.delete(
                SecurityGrpc.getDeleteUserMethod(),
                DeleteUserRequest.newBuilder().setName(name).build(),
                NamedObject.user(name),
                ErrorCode.UNKNOWN_USER);
    }

    /** Returns the users, sorted by name. */
    public List<UserDescription> users() {
        return admin
                .plain(SecurityGrpc.getListUsersMethod(), ListUsersRequest.getDefaultInstance())
                .getUsersList()
                .stream()
                .map(SecurityCodec::description)
                .toList();
    }

    /**
     * Creates a token with its owner's permissions. It needs TLS or loopback. A lost response can leave an additional token that nobody holds.
     *
     * @param lifetime zero for a token that never expires
     */
    public Token.Issued createToken(String owner, String description, Duration lifetime) {
        CreateTokenRequest request = CreateTokenRequest.newBuilder()
                .setOwner(owner)
                .setDescription(description)
                .setLifetimeMs(lifetime.plusNanos(999_999).toMillis()) // rounding down to 0 would make it unlimited
                .build();
        CreateTokenResponse created =
                admin.plain(boundToUser(SecurityGrpc.getCreateTokenMethod(), owner, status()), request);
        return new Token.Issued(SecurityCodec.token(created.getToken()), created.getText());
    }

    /** Deletes a token and ends its sessions. */
    public void revokeToken(String id) {
        admin.plain(
                SecurityGrpc.getRevokeTokenMethod(),
                RevokeTokenRequest.newBuilder().setId(id).build());
    }

    /** Returns the caller's tokens and those of the users that the caller may list. */
    public List<Token> tokens() {
        return admin
                .plain(SecurityGrpc.getListTokensMethod(), ListTokensRequest.getDefaultInstance())
                .getTokensList()
                .stream()
                .map(SecurityCodec::token)
                .toList();
    }

    /** Creates up to 1,000 ACLs, either all or none. An ACL that already exists is not an error. */
    public void createAcls(List<Acl> acls) {
        admin.plain(SecurityGrpc.getCreateAclsMethod(), SecurityCodec.acls(acls));
    }

    /**
     * Deletes the ACLs that match any of the filters, and returns them. A retry after a lost response applies the filters again, and returns
     * only its own matches. To delete exactly the ACLs that {@link #acls} returned, pass {@link AclFilter#of} of each.
     */
    public List<Acl> deleteAcls(List<AclFilter> filters) {
        DeleteAclsRequest.Builder request = DeleteAclsRequest.newBuilder();
        filters.forEach(filter -> request.addFilters(binding(filter)));
        return SecurityCodec.acls(admin.plain(SecurityGrpc.getDeleteAclsMethod(), request.build()));
    }

    /** Returns the matching ACLs, sorted by principal. */
    public List<Acl> acls(AclFilter filter) {
        ListAclsRequest request =
                ListAclsRequest.newBuilder().setFilter(binding(filter)).build();
        return SecurityCodec.acls(admin.plain(SecurityGrpc.getListAclsMethod(), request));
    }

    /** Sets and removes limits of one entity. */
    public void alterQuota(QuotaEntity entity, Map<String, Double> set, Set<String> unset) {
        AlterQuotaRequest request = AlterQuotaRequest.newBuilder()
                .setEntity(SecurityCodec.entity(entity))
                .putAllSet(set)
                .addAllUnset(unset)
                .build();
        admin.plain(admin.pinned(SecurityGrpc.getAlterQuotaMethod(), NamedObject.quota(entity)), request);
    }

    /** Returns all quotas. */
    public List<Quota> quotas() {
        return admin
                .plain(SecurityGrpc.getListQuotasMethod(), ListQuotasRequest.getDefaultInstance())
                .getQuotasList()
                .stream()
                .map(SecurityCodec::quota)
                .toList();
    }

    /** Creates a tenant or replaces its limits. */
    public void putTenant(Tenant tenant) {
        admin.plain(
                admin.pinned(SecurityGrpc.getPutTenantMethod(), NamedObject.tenant(tenant.name())),
                SecurityCodec.tenant(tenant));
    }

    /** Deletes a tenant that has no users. Its topics remain. */
    public void deleteTenant(String name) {
        admin.delete(
                SecurityGrpc.getDeleteTenantMethod(),
                DeleteTenantRequest.newBuilder().setName(name).build(),
                NamedObject.tenant(name),
                ErrorCode.UNKNOWN_TENANT);
    }

    /** Returns all tenants, or the caller's own if the caller belongs to one. */
    public List<Tenant> tenants() {
        return List.copyOf(tenantUsage().keySet());
    }

    /** Returns the same tenants as {@link #tenants}, in the same order, with what they use. The bytes can be a few seconds old. */
    public Map<Tenant, TenantUsage> tenantUsage() {
        ListTenantsResponse response =
                admin.plain(SecurityGrpc.getListTenantsMethod(), ListTenantsRequest.getDefaultInstance());
        Map<Tenant, TenantUsage> tenants = new LinkedHashMap<>();
        for (TenantInfo tenant : response.getTenantsList()) {
            ListTenantsResponse.Usage usage =
                    response.getUsageOrDefault(tenant.getName(), ListTenantsResponse.Usage.getDefaultInstance());
            tenants.put(
                    SecurityCodec.tenant(tenant),
                    new TenantUsage(usage.getTopics(), usage.getPartitions(), usage.getBytes()));
        }
        return Collections.unmodifiableMap(tenants);
    }

    /**
     * Adds the users, tokens, ACLs, quotas and tenants of a backup that do not exist yet. It needs a superuser, and TLS or loopback. A retry
     * is safe.
     *
     * @param entries a part of a backup's security state; an empty buffer only checks the permission
     */
    public void restore(ByteBuffer entries) {
        requireConfidential();
        admin.plain(
                SecurityGrpc.getRestoreMethod(),
                RestoreSecurityRequest.newBuilder()
                        .setEntries(ByteString.copyFrom(entries.duplicate()))
                        .build());
    }

    /** Users may lack the permission to look themselves up, and need none, because a session ends with its user. */
    private <Q, R> MethodDescriptor<Q, R> boundToUser(
            MethodDescriptor<Q, R> method, String name, SecurityStatus caller) {
        return caller.principal().equals(Principal.USER + ":" + name)
                ? method
                : admin.bound(method, NamedObject.user(name));
    }

    /** A retry can be rejected because the first attempt took effect, and the caller must then keep the password. */
    private <Q, R> void sendPassword(MethodDescriptor<Q, R> method, Q request) {
        try {
            var unused = admin.call(method, request);
        } catch (CallFailed e) {
            GqException last = e.reason();
            // A change of the caller's own password ends its session, possibly before the response.
            if (last.outcomeUnknown() || !(e.uncertain() || last.code() == ErrorCode.UNAUTHENTICATED)) {
                throw last;
            }
            GqException uncertain = new GqException(
                    last.code(), String.valueOf(last.getMessage()), false, true, last.hint(), last.retryAfter(), last);
            throw last.deadlineOver() ? uncertain.atDeadline() : uncertain;
        }
    }

    private static CreateUserRequest.Builder creation(User user) {
        return CreateUserRequest.newBuilder().setUser(SecurityCodec.user(user));
    }

    private static AclBinding binding(AclFilter filter) {
        if ("".equals(filter.name()) || "".equals(filter.principal()) || "".equals(filter.host())) {
            // On the wire it would match every ACL.
            throw new GqException(
                    ErrorCode.INVALID_REQUEST, "The name, principal and host of an ACL filter must not be empty.");
        }
        return SecurityCodec.filter(filter);
    }

    /** The broker would reject the request too, but only after the password had crossed the network. */
    private SecurityStatus requireConfidential() {
        SecurityStatus status = status();
        if (!runtime.connections().confidential()) {
            throw new GqException(ErrorCode.UNAUTHORIZED, "Passwords and tokens are sent only over TLS or loopback.");
        }
        return status;
    }
}
