package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;

/** Decides who may do what. Every call passes it. Thread-safe; no method blocks. */
@FunctionalInterface
public interface Authorizer {

    /** Decides without auditing, for filtering lists. */
    boolean allows(Principal principal, Operation operation, Resource resource);

    /**
     * Decides and audits.
     *
     * @throws BrokerException an {@link AccessDeniedException} if the operation is denied; UNAUTHENTICATED and NOT_READY as {@link #admit}
     */
    default void check(Principal principal, Operation operation, Resource resource) {
        if (!allows(principal, operation, resource)) {
            throw new AccessDeniedException(principal, operation, resource);
        }
    }

    /** Whether the operation is allowed on at least one resource of the type, which need not exist. */
    default boolean allowsAny(Principal principal, Operation operation, ResourceType type) {
        return allows(principal, operation, new Resource(type, Acl.WILDCARD));
    }

    /**
     * Checks that the caller may use the cluster at all.
     *
     * @throws BrokerException UNAUTHENTICATED if it is anonymous or disabled in an enforced cluster; NOT_READY until the broker knows the ACLs
     */
    default void admit(Principal principal) {}

    /** Calls the listener after each change that may alter decisions. The listener must not block. */
    default Scheduler.Cancellable onChange(Runnable listener) {
        return () -> {};
    }
}
