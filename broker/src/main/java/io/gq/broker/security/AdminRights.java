package io.gq.broker.security;

import io.gq.controller.image.SecurityImage;
import io.gq.core.BrokerException;
import io.gq.core.security.AccessDeniedException;
import io.gq.core.security.Acl;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a caller may do to the security state. These rules apply in every mode, so that nobody can prepare an account for themselves while the
 * cluster is open. The controller adds that only superusers change superusers.
 */
final class AdminRights {

    private final Principal caller;
    private final Grants grants;
    private final boolean superuserExists;
    private final AuditSink audit;

    private AdminRights(SecurityImage image, Principal caller, AuditSink audit) {
        this.caller = caller;
        this.grants = new Grants(image, caller);
        this.superuserExists = image.hasSuperuser();
        this.audit = audit;
    }

    /** @throws BrokerException NOT_READY, or UNAUTHENTICATED if an enforced cluster does not admit the caller */
    static AdminRights of(SecurityState state, Principal caller, AuditSink audit) {
        SecurityImage image = state.readyImage();
        if (image.mode() == SecurityMode.ENFORCED && !new Grants(image, caller).authenticated()) {
            throw AclAuthorizer.loginRequired(caller);
        }
        return new AdminRights(image, caller, audit);
    }

    boolean privileged() {
        return grants.privileged();
    }

    boolean onCluster(Operation operation) {
        return grants.allows(operation, Resource.CLUSTER);
    }

    /** Whether the caller may apply the operation to at least some users and ACLs. */
    boolean administers(Operation operation) {
        return onCluster(operation) || grants.administeredTenant().isPresent();
    }

    boolean onUser(Operation operation, String name) {
        return onCluster(operation) || inTenant(name);
    }

    boolean isSelf(String name) {
        return grants.authenticated() && !caller.isBroker() && caller.name().equals(name);
    }

    boolean assigns(List<String> roles) {
        return onCluster(Operation.ALTER) || roles.stream().allMatch(this::inTenant);
    }

    /** A tenant's ACL names both a resource and a user or role of the tenant. */
    Predicate<Acl> onAcls(Operation operation) {
        if (onCluster(operation)) {
            return acl -> true;
        }
        return acl -> inTenant(acl.name())
                && inTenant(acl.principal().substring(acl.principal().indexOf(':') + 1));
    }

    Optional<Tenant> tenant() {
        return grants.authenticated() ? grants.tenant() : Optional.empty();
    }

    /** A token must not be exchanged for a credential that outlives its revocation, or its user's removal at the provider. */
    void requireNoToken(String action) {
        if (caller.method() == LoginMethod.TOKEN || caller.method() == LoginMethod.OIDC) {
            throw deny(
                    action,
                    "A caller who logged in with a token or through an identity provider cannot create credentials. Log in with a password or certificate.");
        }
    }

    void require(boolean allowed, String action) {
        if (allowed) {
            return;
        }
        String advice = !superuserExists
                ? " Create the first superuser and log in; see docs/security/access.md."
                : caller.isAnonymous() ? " Managing security requires a login in every mode." : "";
        throw deny(action, "Principal " + caller + " is not allowed to run " + action + "." + advice);
    }

    private BrokerException deny(String action, String message) {
        audit.record(new AuditEvent(
                AuditEvent.Kind.DENIAL,
                AuditEvent.Outcome.FAILURE,
                caller,
                action,
                Resource.CLUSTER.toString(),
                message));
        return new AccessDeniedException(ResourceType.CLUSTER, message);
    }

    private boolean inTenant(String name) {
        return grants.administeredTenant().filter(tenant -> tenant.owns(name)).isPresent();
    }
}
