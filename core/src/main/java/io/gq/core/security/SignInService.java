package io.gq.core.security;

import io.gq.core.service.Origin;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Signs browsers in at an identity provider with the authorization-code flow, and audits the attempts. The origin must be confidential. A
 * result fails with a {@link SignInException}. Thread-safe; no method blocks.
 */
public interface SignInService {

    /** How the path of the redirect URL ends. */
    String CALLBACK_PATH = "/api/v1/session/oidc/callback";

    /** How long a user may stay at the provider. */
    Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * @param location the provider's page, to which the browser must navigate
     * @param pending the browser must keep it secret, and present it at its return to this broker
     */
    record Started(URI location, String pending) {}

    URI issuerUrl();

    URI redirectUrl();

    /** Stores nothing, because anyone may call it. */
    CompletableFuture<Started> start(Origin origin);

    /**
     * Redeems the provider's code, which works only once.
     *
     * @param pending from {@link #start}, or empty if the browser has none
     * @param response the query parameters with which the provider sent the browser back
     */
    CompletableFuture<Session> finish(Origin origin, String pending, Map<String, String> response);
}
