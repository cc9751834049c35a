package io.gq.client.admin;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.SecurityCalls;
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
import io.gq.proto.v1.DescribeSecurityResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Manages users, tokens, ACLs, quotas, tenants and the security mode. This class is thread-safe.
 *
 * <p>A change returns once the cluster has recorded it; other brokers apply it moments later. It fails with UNAUTHORIZED unless the caller may
 * make it, in every mode, and with UNSUPPORTED_VERSION below feature level 3. If a response is lost, the automatic retry of a creation or
 * deletion can fail with USER_EXISTS, UNKNOWN_USER, UNKNOWN_TOKEN or UNKNOWN_TENANT although the change was made.
 */
public final class Security {

    private final ClientRuntime runtime;
    private final Admin admin;
    private final SecurityCalls calls;

    /** Use {@link io.gq.client.GqClient#security}. */
    public Security(ClientRuntime runtime) {
        this(runtime, new Admin(runtime));
    }

    private Security(ClientRuntime runtime, Admin admin) {
        this.runtime = runtime;
        this.admin = admin;
        this.calls = new SecurityCalls(admin::plain);
    }

    /** Returns a client that applies the given timeout to each call. */
    public Security within(Duration limit) {
        return new Security(runtime, admin.within(limit));
    }

    /** Returns the mode and this client's identity. */
    public SecurityStatus status() {
        DescribeSecurityResponse status = calls.status();
        return new SecurityStatus(
                SecurityMode.parse(status.getMode()),
                SecurityMode.parse(status.getConfiguredMode()),
                status.getExposedListenersList(),
                status.getPrincipal());
    }

    /** Changes the mode. Enforcing fails with SECURITY_CHANGE_REJECTED unless a superuser can log in, and all brokers run with mutual TLS. */
    public void setMode(SecurityMode mode) {
        calls.setMode(mode);
    }

    /** Creates a user without a password, for logins with tokens or a certificate. */
    public void createUser(User user) {
        calls.createUser(user, Optional.empty());
    }

    /** Creates a user with a password of 8 to 1,024 printable ASCII characters. It needs TLS or loopback. */
    public void createUser(User user, String password) {
        requireConfidential();
        calls.createUser(user, Optional.of(password));
    }

    /** Changes a user. Disabling a user ends that user's sessions. */
    public void alterUser(String name, UserChange change) {
        calls.alterUser(name, change);
    }

    /** Replaces a password, and ends the sessions that used the old one. It needs TLS or loopback. */
    public void setPassword(String name, String password) {
        requireConfidential();
        calls.setPassword(name, password);
    }

    /** Deletes a user with all of that user's tokens, ACLs and quotas. */
    public void deleteUser(String name) {
        calls.deleteUser(name);
    }

    /** Returns the users, sorted by name. */
    public List<UserDescription> users() {
        return calls.users();
    }

    /**
     * Creates a token with its owner's permissions. It needs TLS or loopback. A lost response can leave an additional token that nobody holds.
     *
     * @param lifetime zero for a token that never expires
     */
    public Token.Issued createToken(String owner, String description, Duration lifetime) {
        return calls.createToken(owner, description, lifetime);
    }

    /** Deletes a token and ends its sessions. */
    public void revokeToken(String id) {
        calls.revokeToken(id);
    }

    /** Returns the caller's tokens and those of the users that the caller may list. */
    public List<Token> tokens() {
        return calls.tokens();
    }

    /** Creates up to 1,000 ACLs, either all or none. An ACL that already exists is not an error. */
    public void createAcls(List<Acl> acls) {
        calls.createAcls(acls);
    }

    /** Deletes the ACLs that match any of the filters, and returns them. */
    public List<Acl> deleteAcls(List<AclFilter> filters) {
        return calls.deleteAcls(filters);
    }

    /** Returns the matching ACLs, sorted by principal. */
    public List<Acl> acls(AclFilter filter) {
        return calls.acls(filter);
    }

    /** Sets and removes limits of one entity. */
    public void alterQuota(QuotaEntity entity, Map<String, Double> set, Set<String> unset) {
        calls.alterQuota(entity, set, unset);
    }

    /** Returns all quotas. */
    public List<Quota> quotas() {
        return calls.quotas();
    }

    /** Creates a tenant or replaces its limits. */
    public void putTenant(Tenant tenant) {
        calls.putTenant(tenant);
    }

    /** Deletes a tenant that has no users. Its topics remain. */
    public void deleteTenant(String name) {
        calls.deleteTenant(name);
    }

    /** Returns all tenants, or the caller's own if the caller belongs to one. */
    public List<Tenant> tenants() {
        return List.copyOf(calls.tenants().keySet());
    }

    /** Returns the same tenants as {@link #tenants}, in the same order, with what they use. The bytes can be a few seconds old. */
    public Map<Tenant, TenantUsage> tenantUsage() {
        return calls.tenants();
    }

    /**
     * Adds the users, tokens, ACLs, quotas and tenants of a backup that do not exist yet. It needs a superuser, and TLS or loopback. A retry
     * is safe.
     *
     * @param entries a part of a backup's security state; an empty buffer only checks the permission
     */
    public void restore(ByteBuffer entries) {
        requireConfidential();
        calls.restore(entries);
    }

    /** The broker would reject the request too, but only after the password had crossed the network. */
    private void requireConfidential() {
        status();
        if (!runtime.connections().confidential()) {
            throw new GqException(ErrorCode.UNAUTHORIZED, "Passwords can be set only over TLS or loopback.");
        }
    }
}
