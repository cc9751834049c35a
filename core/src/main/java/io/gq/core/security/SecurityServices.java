package io.gq.core.security;

/** What a listener needs to authenticate callers and to serve the security APIs. */
public record SecurityServices(
        AuthenticationService authentication,
        Authorizer authorizer,
        SecurityAdminService admin,
        IssuerAdminService issuers,
        AuditSink audit) {}
