package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditEvent.Outcome;
import io.gq.core.security.AuditSink;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Audits logins, and makes all wrong credentials fail alike and equally late. */
record LoginResults(AuditSink sink, Scheduler scheduler) {

    private static final Duration FAILURE_DELAY = Duration.ofMillis(100);

    void audit(Outcome outcome, Principal principal, String method, String reason) {
        sink.record(new AuditEvent(AuditEvent.Kind.LOGIN, outcome, principal, method, "", reason));
    }

    <T> CompletableFuture<T> reject(Principal principal, String method, String reason) {
        return reject(principal, method, reason, wrongCredentials());
    }

    <T> CompletableFuture<T> reject(Principal principal, String method, String reason, BrokerException error) {
        audit(Outcome.FAILURE, principal, method, reason);
        CompletableFuture<T> failure = new CompletableFuture<>();
        scheduler.after(FAILURE_DELAY, () -> failure.completeExceptionally(error));
        return failure;
    }

    static BrokerException wrongCredentials() {
        return new BrokerException(
                ErrorCode.UNAUTHENTICATED,
                "Authentication failed: the credentials are invalid or the user is disabled.");
    }
}
