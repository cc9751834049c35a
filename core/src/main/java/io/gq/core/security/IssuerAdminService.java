package io.gq.core.security;

import io.gq.core.service.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages the identity providers whose JWTs the cluster accepts. Any broker serves it, and authorizes each call in every mode. Changes need
 * feature level 4.
 *
 * <p>A method reports a failure as a {@link io.gq.core.BrokerException}, either thrown or in its result. Thread-safe; no method blocks.
 */
public interface IssuerAdminService {

    /**
     * Creates or replaces an issuer, and returns the result of a trial fetch of its keys. A failure of that fetch does not prevent the
     * change. Only for superusers who did not log in with a token. A retry is safe.
     */
    CompletableFuture<IssuerDescription> put(Principal caller, Issuer issuer, boolean validateOnly);

    /** Also deletes the ACLs and quotas of its users and roles. Only for superusers. Fails with UNKNOWN_ISSUER. */
    CompletableFuture<Void> delete(Principal caller, String alias, boolean validateOnly);

    /** Sorted by alias. Needs the permission to describe the cluster. */
    List<IssuerDescription> list(Principal caller);

    /** As {@link SecurityAdminService#idOf}. */
    default String idOf(String alias) {
        return "";
    }

    /** Verifies a JWT without logging in. Needs the permission to describe the cluster, and a confidential connection. */
    CompletableFuture<TokenCheck> check(Principal caller, String token);
}
