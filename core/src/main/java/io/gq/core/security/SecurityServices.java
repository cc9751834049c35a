package io.gq.core.security;

import java.util.Optional;

/**
 * What a listener needs to authenticate callers and to serve the security APIs.
 *
 * @param signIn empty unless the console is registered at an identity provider
 */
public record SecurityServices(
        AuthenticationService authentication,
        Authorizer authorizer,
        SecurityAdminService admin,
        IssuerAdminService issuers,
        Optional<SignInService> signIn,
        AuditSink audit) {

    /** Describes a listener without identity providers. */
    public SecurityServices(
            AuthenticationService authentication, Authorizer authorizer, SecurityAdminService admin, AuditSink audit) {
        this(authentication, authorizer, admin, new NoIssuers(), Optional.empty(), audit);
    }
}
