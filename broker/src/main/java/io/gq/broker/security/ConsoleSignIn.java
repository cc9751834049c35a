package io.gq.broker.security;

import io.gq.broker.security.oidc.CodeFlow;
import io.gq.core.security.Session;
import io.gq.core.security.SignInException;
import io.gq.core.security.SignInService;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import java.net.URI;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Implements {@link SignInService}. */
record ConsoleSignIn(InstantSource clock, SecurityState state, CodeFlow flow, JwtLogins jwts, LoginResults results)
        implements SignInService {

    @Override
    public URI issuerUrl() {
        return URI.create(flow.client().issuerUrl());
    }

    @Override
    public URI redirectUrl() {
        return flow.client().redirectUrl();
    }

    @Override
    public CompletableFuture<Started> start(Origin origin) {
        origin.requireConfidential();
        state.readyImage();
        return audited(origin, flow.start());
    }

    @Override
    public CompletableFuture<Session> finish(Origin origin, String pending, Map<String, String> response) {
        origin.requireConfidential();
        return audited(origin, flow.finish(pending, response))
                .thenApply(identity -> jwts.signIn(origin, identity, clock));
    }

    private <T> CompletableFuture<T> audited(Origin origin, CompletableFuture<T> step) {
        return step.exceptionallyCompose(failure -> failure.getCause() instanceof SignInException e
                ? results.reject(Principal.anonymous(origin), JwtLogins.SIGN_IN, e.detail(), e)
                : CompletableFuture.failedFuture(failure));
    }
}
