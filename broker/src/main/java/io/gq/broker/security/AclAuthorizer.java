package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AccessDeniedException;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditEvent.Kind;
import io.gq.core.security.AuditEvent.Outcome;
import io.gq.core.security.AuditSink;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.SecurityMode;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Applies the cluster's mode, users, tenants and ACLs. It caches nothing, so a change takes effect with the next call. */
public final class AclAuthorizer implements Authorizer {

    private static final Set<Operation> ADMINISTRATIVE =
            EnumSet.of(Operation.CREATE, Operation.DELETE, Operation.ALTER, Operation.ALTER_CONFIGS);

    private final SecurityState state;
    private final boolean peersIdentified;
    private final AuditSink audit;

    /** @param peersIdentified whether {@code peer_identities} is set; if not, brokers call each other anonymously */
    public AclAuthorizer(SecurityState state, boolean peersIdentified, AuditSink audit) {
        this.state = state;
        this.peersIdentified = peersIdentified;
        this.audit = audit;
    }

    @Override
    public boolean allows(Principal principal, Operation operation, Resource resource) {
        if (principal.isBroker()) {
            return true;
        }
        boolean enforced = state.mode() == SecurityMode.ENFORCED;
        if (operation == Operation.CLUSTER_ACTION) {
            return !peersIdentified && !enforced;
        }
        return !enforced || (state.ready() && new Grants(state.image(), principal).allows(operation, resource));
    }

    @Override
    public boolean allowsAny(Principal principal, Operation operation, ResourceType type) {
        return principal.isBroker()
                || state.mode() != SecurityMode.ENFORCED
                || (state.ready() && new Grants(state.image(), principal).allowsAny(operation, type));
    }

    @Override
    public void check(Principal principal, Operation operation, Resource resource) {
        if (operation == Operation.CLUSTER_ACTION) {
            checkPeer(principal, resource);
            return;
        }
        SecurityMode mode = principal.isBroker() ? SecurityMode.OPEN : state.mode();
        String reason = "";
        if (mode != SecurityMode.OPEN) {
            Grants grants = new Grants(mode == SecurityMode.ENFORCED ? state.readyImage() : state.image(), principal);
            if (!grants.allows(operation, resource)) {
                boolean enforced = mode == SecurityMode.ENFORCED;
                record(
                        Kind.DENIAL,
                        enforced ? Outcome.FAILURE : Outcome.OBSERVED,
                        principal,
                        operation,
                        resource,
                        grants.reason(operation, resource));
                if (enforced) {
                    throw grants.authenticated()
                            ? new AccessDeniedException(principal, operation, resource)
                            : loginRequired(principal);
                }
            } else if (ADMINISTRATIVE.contains(operation)) {
                reason = grants.reason(operation, resource);
            }
        }
        if (ADMINISTRATIVE.contains(operation)) {
            record(Kind.ADMIN, Outcome.SUCCESS, principal, operation, resource, reason);
        }
    }

    @Override
    public boolean allowsOrOwns(Principal principal, Operation operation, Resource resource, Collection<String> held) {
        return allows(principal, operation, resource)
                || asOwner(principal, operation, resource, held).isPresent();
    }

    @Override
    public void checkOrOwns(Principal principal, Operation operation, Resource resource, Collection<String> held) {
        Optional<String> owned = asOwner(principal, operation, resource, held);
        if (owned.isEmpty()) {
            check(principal, operation, resource);
        } else if (operation != Operation.DESCRIBE && operation != Operation.READ) {
            record(
                    Kind.ADMIN,
                    Outcome.SUCCESS,
                    principal,
                    operation,
                    resource,
                    "owner of " + Resource.topic(owned.get()));
        }
    }

    @Override
    public boolean denies(Principal principal, Operation operation, Resource resource) {
        if (state.mode() == SecurityMode.OPEN || !state.ready()) {
            return false;
        }
        Grants grants = new Grants(state.image(), principal);
        return !grants.privileged() && grants.denies(operation, resource);
    }

    private Optional<String> asOwner(
            Principal principal, Operation operation, Resource resource, Collection<String> held) {
        return state.mode() == SecurityMode.OPEN || !state.ready()
                ? Optional.empty()
                : new Grants(state.image(), principal).asOwner(operation, resource, held);
    }

    @Override
    public void admit(Principal principal) {
        if (!principal.isBroker()
                && state.mode() == SecurityMode.ENFORCED
                && !new Grants(state.readyImage(), principal).authenticated()) {
            throw loginRequired(principal);
        }
    }

    @Override
    public Scheduler.Cancellable onChange(Runnable listener) {
        return state.onChange(listener);
    }

    static BrokerException loginRequired(Principal caller) {
        return new BrokerException(
                ErrorCode.UNAUTHENTICATED,
                caller.isAnonymous()
                        ? AuthenticationService.LOGIN_REQUIRED
                        : "The login of " + caller + " is no longer valid.");
    }

    private void checkPeer(Principal principal, Resource resource) {
        if (!allows(principal, Operation.CLUSTER_ACTION, resource)) {
            record(
                    Kind.PEER_REFUSED,
                    Outcome.FAILURE,
                    principal,
                    Operation.CLUSTER_ACTION,
                    resource,
                    "not in peer_identities");
            throw new AccessDeniedException(
                    resource.type(),
                    "Only brokers may make this call, and " + principal
                            + " has no certificate with a name in peer_identities.");
        }
    }

    private void record(
            Kind kind, Outcome outcome, Principal principal, Operation operation, Resource resource, String detail) {
        audit.record(new AuditEvent(kind, outcome, principal, operation.label(), resource.toString(), detail));
    }
}
