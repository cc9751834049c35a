package io.gq.core.security;

import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages users, credentials, ACLs, quotas, tenants and the mode. Any broker serves it. Each call is authorized in every mode, and each change
 * is audited. A change completes once this broker has applied it, and needs feature level 3.
 *
 * <p>A method reports a failure as a {@link io.gq.core.BrokerException}, either thrown or in its result. Thread-safe; no method blocks.
 */
public interface SecurityAdminService {

    /**
     * @param configuredMode {@code security.mode} of the responding broker
     * @param exposedListeners its client listeners that other machines can reach
     */
    record Status(SecurityMode mode, SecurityMode configuredMode, List<String> exposedListeners) {}

    /** Any admitted caller may request it. */
    Status status(Principal caller);

    /** Only for superusers and brokers. */
    CompletableFuture<Void> setMode(Principal caller, SecurityMode mode);

    /** Fails with USER_EXISTS. A password sets the credentials of both SCRAM mechanisms. */
    CompletableFuture<Void> createUser(Principal caller, User user, @Nullable String password);

    /** Fails with UNKNOWN_USER, like the next two methods. */
    CompletableFuture<Void> alterUser(Principal caller, String name, UserChange change);

    /** Users may change their own password. */
    CompletableFuture<Void> setPassword(Principal caller, String name, String password);

    /** Also deletes the user's tokens, ACLs and quotas. */
    CompletableFuture<Void> deleteUser(Principal caller, String name);

    /**
     * Sets and deletes credentials of one user atomically, and creates the user if necessary. Fails with UNKNOWN_USER if a credential to
     * delete does not exist.
     */
    CompletableFuture<Void> alterScram(
            Principal caller, String name, List<ScramCredential> set, Set<ScramMechanism> delete);

    /** Sorted by name. A tenant's administrator sees the tenant's users. */
    List<UserDescription> users(Principal caller);

    /** @param lifetime zero for a token that never expires */
    CompletableFuture<Token.Issued> createToken(Principal caller, String owner, String description, Duration lifetime);

    /** Fails with UNKNOWN_TOKEN. */
    CompletableFuture<Void> revokeToken(Principal caller, String id);

    /** The caller's own tokens, and those of the users it may list. */
    List<Token> tokens(Principal caller);

    /** Creates all of the ACLs or none. An ACL that exists is not an error. */
    CompletableFuture<Void> createAcls(Principal caller, List<Acl> acls);

    /** Returns the deleted ACLs for each filter. */
    CompletableFuture<List<List<Acl>>> deleteAcls(Principal caller, List<AclFilter> filters);

    List<Acl> acls(Principal caller, AclFilter filter);

    /** An entity without limits is deleted. */
    CompletableFuture<Void> alterQuota(
            Principal caller, QuotaEntity entity, Map<String, Double> set, Set<String> unset, boolean validateOnly);

    List<Quota> quotas(Principal caller);

    /** Creates a tenant or replaces its limits. */
    CompletableFuture<Void> putTenant(Principal caller, Tenant tenant);

    /** Fails with UNKNOWN_TENANT, or with SECURITY_CHANGE_REJECTED while the tenant has users. */
    CompletableFuture<Void> deleteTenant(Principal caller, String name);

    /** A tenant's user sees that tenant alone. */
    List<Tenant> tenants(Principal caller);

    /** Returns the {@link Identity#id} of a user, tenant or issuer that was listed for the caller; empty if the service keeps no ids. */
    default String idOf(Identity.Kind kind, String name) {
        return "";
    }

    /**
     * Adds the users, tokens, ACLs, quotas and tenants of a backup that do not exist. Only for superusers and brokers. A retry is safe.
     *
     * @param entries an encoded {@code SecurityRecord}; if it is empty, only the permission is checked
     */
    CompletableFuture<Void> restore(Principal caller, ByteBuffer entries);
}
