package io.gq.client.internal;

import io.gq.client.Credentials;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.Version;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.grpc.ClientInterceptors;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a client's connections in with tokens that expire. A connection presents each new token in a call of its own, which renews its open
 * streams, and uses the token for other calls only once the broker has accepted it. Thread-safe.
 */
final class RenewedLogin implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RenewedLogin.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration REJECTED_INTERVAL = Duration.ofSeconds(10);
    private static final int LOGIN_ID_BYTES = 16;
    private static final HelloRequest HELLO =
            HelloRequest.newBuilder().setClientVersion(Version.NUMBER).build();

    private final String loginId;
    private final LoopThread source;
    private final LoopThread checks;
    private final TokenRefresher tokens;

    /** @param random a secure generator */
    RenewedLogin(Credentials.Renewed credentials, RandomGenerator random, ClientRuntime.Outside outside) {
        ThreadFactory threads = outside.threads().named("gq-client-login");
        byte[] id = new byte[LOGIN_ID_BYTES];
        random.nextBytes(id);
        loginId = HexFormat.of().formatHex(id);
        source = new LoopThread(threads);
        checks = new LoopThread(threads);
        tokens = new TokenRefresher(
                new TokenRefresher.Environment(outside.clock(), outside.nanoTime(), random, source), credentials);
    }

    /** @param onExpired called when the broker no longer accepts the connection's token */
    CompletableFuture<BearerInterceptor> logIn(
            BrokerConnection connection, Duration timeout, Consumer<GqException> onExpired) {
        CompletableFuture<String> awaited = tokens.token();
        if (!awaited.isDone()) {
            checks.after(
                    timeout,
                    () -> awaited.completeExceptionally(new GqException(
                            ErrorCode.LOGIN_EXPIRED, "The token source has not returned a token yet.")));
        }
        return awaited.thenApply(token -> {
            BearerInterceptor bearer = new BearerInterceptor(token, loginId, (expired, reason) -> {
                tokens.expired(expired);
                onExpired.accept(reason);
            });
            checks.after(CHECK_INTERVAL, () -> check(connection, bearer, timeout));
            return bearer;
        });
    }

    private void check(BrokerConnection connection, BearerInterceptor bearer, Duration timeout) {
        if (!connection.usable()) {
            return;
        }
        Runnable again = () -> check(connection, bearer, timeout);
        String token = tokens.latest();
        if (token.equals(bearer.value())) {
            checks.after(CHECK_INTERVAL, again);
            return;
        }
        BearerInterceptor trial = new BearerInterceptor(token, loginId, (expired, reason) -> {});
        Futures.whenDone(
                Calls.unary(
                        ClientInterceptors.intercept(connection.transport(), trial),
                        BrokerGrpc.getHelloMethod(),
                        HELLO,
                        timeout),
                (response, failure) -> {
                    boolean rejected = failure != null
                            && Errors.fromCall("renewal", failure).code() == ErrorCode.UNAUTHENTICATED;
                    if (failure == null) {
                        bearer.replace(token);
                    } else if (rejected) {
                        LOG.warn(
                                "the broker rejects the new token; its audit log has the reason address={}",
                                connection.address());
                    }
                    checks.after(rejected ? REJECTED_INTERVAL : CHECK_INTERVAL, again);
                });
    }

    /** Does not wait for the source. */
    @Override
    public void close() {
        source.abandon();
        checks.abandon();
    }
}
