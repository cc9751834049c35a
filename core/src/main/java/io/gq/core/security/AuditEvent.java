package io.gq.core.security;

import io.gq.core.service.Principal;

/**
 * Something that an auditor wants to know. It never contains a secret, or the name given in a failed login of an unknown user. A component that
 * does not apply is empty.
 *
 * @param principal anonymous for a failed login of an unknown user
 * @param operation such as {@code write}, {@code create-user} or {@code SCRAM-SHA-256}
 * @param detail the deciding ACL, the reason for a failure, or what changed
 */
public record AuditEvent(
        Kind kind, Outcome outcome, Principal principal, String operation, String resource, String detail) {

    public enum Kind {
        LOGIN,
        /** The broker ended a session. */
        SESSION_END,
        /** A call was denied. A client can cause these at its full request rate. */
        DENIAL,
        /** A call that creates, alters or deletes a resource was authorized. */
        ADMIN,
        SECURITY_CHANGE,
        /** A caller that is not a broker attempted a call between brokers. Logged as {@code peer_refused}. */
        PEER_REFUSED,
        CERTIFICATE
    }

    public enum Outcome {
        SUCCESS,
        FAILURE,
        /** The call was served in observe mode, but enforced mode would reject it. */
        OBSERVED
    }
}
