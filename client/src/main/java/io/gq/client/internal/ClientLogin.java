package io.gq.client.internal;

import io.gq.client.Credentials;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ScramMechanism;
import io.gq.proto.v1.LoginGrpc;
import io.gq.proto.v1.ScramRequest;
import io.gq.proto.v1.ScramResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Obtains the bearer value for each new connection of a client. Thread-safe. */
public final class ClientLogin {

    private static final int NONCE_BYTES = 18;
    private static final int HASHES_MAX = 8;

    private final Credentials credentials;
    private final RandomGenerator random;
    private final ThreadFactory threads;
    private final @Nullable RenewedLogin renewed;
    /** Every broker sends the same salt, so the password is hashed once. */
    private final Map<ScramClient.Hashing, CompletableFuture<byte[]>> hashes = new ConcurrentHashMap<>();

    /**
     * @param random a secure generator
     * @param outside its threads hash the password or obtain tokens, which would stall a transport thread
     */
    public ClientLogin(Credentials credentials, RandomGenerator random, ClientRuntime.Outside outside) {
        this.credentials = credentials;
        this.random = random;
        this.threads = outside.threads().named("gq-client-login");
        this.renewed =
                credentials instanceof Credentials.Renewed source ? new RenewedLogin(source, random, outside) : null;
    }

    /**
     * @param confidential whether the connection uses TLS or loopback
     * @param onExpired called when the connection needs a new login
     */
    CompletableFuture<BearerInterceptor> logIn(
            BrokerConnection connection, boolean confidential, Duration timeout, Consumer<GqException> onExpired) {
        if (credentials instanceof Credentials.Password password) {
            return ticket(connection.channel(), password, timeout)
                    .thenApply(
                            ticket -> new BearerInterceptor(ticket, "", (expired, reason) -> onExpired.accept(reason)));
        }
        if (!confidential) {
            return CompletableFuture.failedFuture(new GqException(
                    ErrorCode.UNAUTHENTICATED,
                    "A token is sent only over TLS or loopback. Use TLS, or log in with a password."));
        }
        if (renewed != null) {
            return renewed.logIn(connection, timeout, onExpired);
        }
        String token = ((Credentials.Bearer) credentials).token();
        // No retry can replace a fixed token, so its expiry is final once a broker rejects it for a new connection.
        return CompletableFuture.completedFuture(new BearerInterceptor(
                token,
                "",
                (expired, reason) -> onExpired.accept(
                        connection.greeted().isDone()
                                ? reason
                                : new GqException(ErrorCode.UNAUTHENTICATED, String.valueOf(reason.getMessage())))));
    }

    void close() {
        if (renewed != null) {
            renewed.close();
        }
    }

    private CompletableFuture<String> ticket(Channel channel, Credentials.Password password, Duration timeout) {
        // Kafka's tools can create a user who has only one of the mechanisms.
        return scram(channel, password, ScramMechanism.SCRAM_SHA_256, timeout)
                .exceptionallyCompose(failure -> switch (Errors.fromCall("login", failure)
                        .code()) {
                    case UNAUTHENTICATED -> scram(channel, password, ScramMechanism.SCRAM_SHA_512, timeout);
                    case UNSUPPORTED_VERSION ->
                        CompletableFuture.failedFuture(new GqException(
                                ErrorCode.UNSUPPORTED_VERSION, "The broker is older than 0.3.0 and has no logins."));
                    default -> CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<String> scram(
            Channel channel, Credentials.Password password, ScramMechanism mechanism, Duration timeout) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        ScramClient client =
                new ScramClient(mechanism, password.user(), HexFormat.of().formatHex(nonce));
        Responses responses = new Responses();
        StreamObserver<ScramRequest> requests = LoginGrpc.newStub(channel)
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .scram(responses);
        requests.onNext(ScramRequest.newBuilder()
                .setMechanism(mechanism.saslName())
                .setMessage(client.first())
                .build());
        return responses
                .first
                .thenCompose(challenge -> hash(client.challenged(challenge.getMessage()), password.password()))
                .thenCompose(salted -> {
                    requests.onNext(ScramRequest.newBuilder()
                            .setMessage(client.last(salted))
                            .build());
                    requests.onCompleted();
                    return responses.second;
                })
                .thenApply(result -> {
                    client.verify(result.getMessage());
                    return result.getTicket();
                });
    }

    private CompletableFuture<byte[]> hash(ScramClient.Hashing hashing, String password) {
        if (hashes.size() >= HASHES_MAX) {
            hashes.clear();
        }
        return hashes.computeIfAbsent(
                hashing,
                key -> CompletableFuture.supplyAsync(
                        () -> key.apply(password),
                        task -> threads.newThread(task).start()));
    }

    private static final class Responses implements StreamObserver<ScramResponse> {
        private final CompletableFuture<ScramResponse> first = new CompletableFuture<>();
        private final CompletableFuture<ScramResponse> second = new CompletableFuture<>();

        @Override
        public void onNext(ScramResponse response) {
            (first.isDone() ? second : first).complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            first.completeExceptionally(failure);
            second.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            onError(new GqException(ErrorCode.BROKER_UNAVAILABLE, "The broker ended the login early."));
        }
    }
}
