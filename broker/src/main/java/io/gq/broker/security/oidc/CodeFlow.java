package io.gq.broker.security.oidc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.broker.security.oidc.PendingSignIns.Pending;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.SignInException;
import io.gq.core.security.SignInException.Reason;
import io.gq.core.security.SignInService.Started;
import io.gq.core.security.Tokens;
import io.gq.core.security.UserClaims;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console's authorization-code flow with PKCE. Its results fail with a {@link SignInException}. Thread-safe; no method blocks. */
public final class CodeFlow {

    private static final Logger LOG = LoggerFactory.getLogger(CodeFlow.class);

    /** Anyone can make the broker present a code to the provider. */
    public static final int REDEMPTIONS_MAX = 32;

    /** @param files reads the client secret for each sign-in, because it is renewed */
    public record Environment(InstantSource clock, RandomGenerator random, Executor files, ProviderClient providers) {}

    private final Environment env;
    private final TokenVerifier verifier;
    private final ConsoleClient client;
    private final FlowMessages messages;
    private final PendingSignIns pendings;
    private final Semaphore redemptions = new Semaphore(REDEMPTIONS_MAX);
    private @Nullable CompletableFuture<JsonNode> discovery;

    public CodeFlow(Environment env, TokenVerifier verifier, ConsoleClient client) {
        this.env = env;
        this.verifier = verifier;
        this.client = client;
        this.messages = new FlowMessages(client);
        this.pendings = new PendingSignIns(env.clock(), env.random());
    }

    public ConsoleClient client() {
        return client;
    }

    /** Also reads the secret, so that a user does not sign in at the provider in vain. */
    public CompletableFuture<Started> start() {
        Pending pending = pendings.start();
        return explained(secret().thenCompose(readable -> discover())
                .thenApply(
                        document -> new Started(messages.authorizationRequest(document, pending), pending.cookie())));
    }

    public CompletableFuture<JwtIdentity> finish(String cookie, Map<String, String> response) {
        return explained(completedFuture(cookie)
                .thenApply(same -> pendings.resume(cookie, response.getOrDefault("state", "")))
                .thenCompose(pending -> redeem(pending, messages.code(response))
                        .thenCompose(token -> verifier.verifyIdToken(token, client, pending.nonce())))
                .thenApply(this::checkUserClaim));
    }

    /** An issuer from the REST API, a restore or an earlier version has not passed the same check in the CLI. */
    private JwtIdentity checkUserClaim(JwtIdentity identity) {
        UserClaims.warning(identity.issuer())
                .ifPresent(warning -> LOG.warn(
                        "ambiguous user claim issuer={} user={}: {}",
                        identity.issuer().alias(),
                        identity.user(),
                        warning));
        return identity;
    }

    private CompletableFuture<String> redeem(Pending pending, String code) {
        if (!redemptions.tryAcquire()) {
            throw new SignInException(
                    Reason.UNAVAILABLE, REDEMPTIONS_MAX + " other sign-ins are waiting for the provider");
        }
        return secret().thenCompose(secret ->
                        discover().thenApply(document -> messages.tokenRequest(document, pending, code, secret)))
                .thenComposeAsync(env.providers()::send, env.files())
                .whenComplete((response, failure) -> redemptions.release())
                .thenApply(messages::idToken);
    }

    /** Callers share a running request. The result is not kept, so that a browser is not sent to a provider that is down. */
    private synchronized CompletableFuture<JsonNode> discover() {
        if (!verifier.hasIssuer(client.issuerUrl())) {
            throw new SignInException(
                    Reason.MISCONFIGURED,
                    "no issuer has the URL " + client.issuerUrl() + "; add it with gq-admin set-issuer");
        }
        if (discovery == null || discovery.isDone()) {
            discovery = env.providers().discover(client.issuerUrl());
        }
        return discovery;
    }

    private CompletableFuture<Optional<String>> secret() {
        return completedFuture(client.secretFile()).thenApplyAsync(file -> file.map(CodeFlow::read), env.files());
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Tokens.read(in);
        } catch (IOException e) {
            throw new SignInException(
                    Reason.MISCONFIGURED,
                    "cannot use security.oidc.console.client_secret_file " + file + ": "
                            + (e instanceof FileSystemException ? "it is missing or not readable" : e.getMessage()));
        }
    }

    private static <T> CompletableFuture<T> explained(CompletableFuture<T> step) {
        return step.exceptionallyCompose(failure -> CompletableFuture.failedFuture(explain(failure)));
    }

    private static Throwable explain(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof TokenRejectedException e) {
            return new SignInException(
                    e.kind() == TokenRejectedException.Kind.UNDECIDED ? Reason.UNAVAILABLE : Reason.REJECTED,
                    "the ID token was rejected: " + e.reason());
        }
        if (cause instanceof BrokerException e && !(e instanceof SignInException)) {
            return new SignInException(
                    e.code() == ErrorCode.NOT_READY ? Reason.UNAVAILABLE : Reason.MISCONFIGURED,
                    ProviderClient.describe(e));
        }
        return cause;
    }
}
