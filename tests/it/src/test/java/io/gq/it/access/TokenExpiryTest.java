package io.gq.it.access;

import static io.gq.it.access.Vault.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.wire.ErrorMapping;
import io.gq.client.ClientCredentialsGrant;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.core.ErrorCode;
import io.gq.core.security.Issuer;
import io.gq.core.security.Operation;
import io.gq.core.security.Permission;
import io.gq.core.security.ResourceType;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.gq.proto.v1.LeaderNews;
import io.gq.proto.v1.WatchLeadersRequest;
import io.gq.testing.TestProvider;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** JWTs that expire under running gRPC clients, on an enforced cluster. */
@Tag("cluster")
@Timeout(300)
class TokenExpiryTest {

    /** How far the clocks of the provider and the brokers have been advanced. Clients renew their tokens in real time. */
    private static volatile Duration ahead = Duration.ZERO;

    private static final TestProvider provider =
            new TestProvider(() -> Instant.now().plus(ahead));

    /** The skew gives a busy machine time to renew a token, and is part of its lifetime on the brokers. */
    private static final Issuer ISSUER = provider.issuer("corp").withTimes(Duration.ofHours(2), Duration.ofSeconds(4));

    private static final Duration SHORT_LIFETIME = Duration.ofSeconds(1);

    /** After this time, the brokers reject every short token that has been issued so far. */
    private static final Duration ACCEPTED_FOR = SHORT_LIFETIME.plus(ISSUER.clockSkew());

    private static Vault vault;

    @BeforeAll
    static void start() throws Exception {
        vault = Vault.start();
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
            vault.bind("Role:corp:apps", Permission.ALLOW, Operation.ALL, type, "*");
        }
        vault.trust(provider, ISSUER);
    }

    @AfterAll
    static void stop() {
        vault.close();
        provider.close();
    }

    @BeforeEach
    void issueShortTokens() {
        provider.setLifetime(SHORT_LIFETIME);
        provider.setGroups("apps");
        provider.setDown(false);
    }

    @Test
    void shouldRenewOnlyTheStreamsWithTheSameLoginIdAndRoles() throws Exception {
        Channel channel = vault.channel(1);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> hello(as(channel, provider.token("warm"), "")));
        provider.setLifetime(Duration.ofSeconds(30));
        String first = provider.token("app");
        CompletableFuture<ErrorCode> renewed = watch(as(channel, first, "mine"));
        CompletableFuture<ErrorCode> demoted = watch(as(channel, first, "demoted"));
        CompletableFuture<ErrorCode> stolen = watch(as(channel, first, "thief"));
        CompletableFuture<ErrorCode> plain = watch(as(channel, first, ""));
        provider.setLifetime(Duration.ofHours(1));

        hello(as(channel, provider.token("app"), "mine"));
        hello(as(channel, first, "mine"));
        hello(as(channel, provider.token("app", claims -> claims.remove("groups")), "demoted"));
        advance(Duration.ofSeconds(30).plus(ISSUER.clockSkew()));

        assertThat(List.of(demoted, stolen, plain)).map(CompletableFuture::join).containsOnly(ErrorCode.LOGIN_EXPIRED);
        assertThatThrownBy(() -> hello(as(channel, first, "mine"))).hasMessageContaining("expired");
        assertThat(renewed).isNotDone();
    }

    @Test
    void shouldCauseNoDuplicateAttemptOrRebalanceAcrossTenExpiriesAndAKeyRotation() {
        // The short tokens would expire while a broker waits until it may fetch keys again.
        advance(Duration.ofSeconds(10));
        try (GqClient client = vault.connect(grant("steady"));
                ExpiryWorkload workload = new ExpiryWorkload(client, "steady")) {
            client.admin().within(PATIENCE).createTopic(NewTopic.of("spare", 1, 1));
            client.dryRun(PATIENCE, dry -> dry.admin().deleteTopic("spare"));
            produceForTokens(workload, 2);
            provider.rotate();
            produceForTokens(workload, 8);
            produceFor(workload, ACCEPTED_FOR);

            workload.assertEachRecordOnce();
            assertThat(workload.assignments()).isOne();
            assertThat((audit(1) + audit(2)).lines())
                    .filteredOn(line -> line.contains("\"delete\"") && line.contains("spare"))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("dry run"));
        }
    }

    @Test
    void shouldLoseAndRepeatNothingIfStreamsEndBecauseOfNewRolesAnOutageOrAChangedIssuer() {
        try (GqClient client = vault.connect(grant("shaken"));
                ExpiryWorkload workload = new ExpiryWorkload(client, "shaken")) {
            provider.setGroups("apps", "promoted");
            produceForTokens(workload, 1);
            produceFor(workload, ACCEPTED_FOR);
            provider.setDown(true);
            produceFor(workload, Duration.ofSeconds(2));
            advance(ACCEPTED_FOR);
            produceFor(workload, Duration.ofSeconds(2));
            provider.setDown(false);
            produceForTokens(workload, 2);
            vault.trust(provider, ISSUER.withTimes(Duration.ofHours(3), ISSUER.clockSkew()));
            produceForTokens(workload, 2);

            workload.assertEachRecordOnce();
            assertThat(audit(1)).contains("the issuer was changed");
        }
    }

    @Test
    void shouldFailForGoodWithAFixedTokenThatHasExpiredAndAcceptOneOfTheLargestSize() {
        provider.setLifetime(Duration.ofSeconds(-10));
        try (GqClient client = vault.connect(Credentials.token(provider.token("late")))) {
            assertThatThrownBy(() -> client.security().within(PATIENCE).status())
                    .hasMessageContaining("expired")
                    .isInstanceOfSatisfying(
                            GqException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
        }
        provider.setLifetime(Duration.ofHours(1));
        provider.setGroups(
                IntStream.range(0, 200).mapToObj(i -> i + "g".repeat(105)).toArray(String[]::new));
        String token = provider.token("joiner");
        assertThat(token.length()).isGreaterThan(29_000);
        try (GqClient client = vault.connect(Credentials.token(token))) {
            assertThat(client.security().within(PATIENCE).status().principal()).isEqualTo("user:corp:joiner");
        }
        assertThat(vault.send(1, token, "GET", "/session", "")).startsWith("200");
    }

    @Test
    void shouldKeepItsStreamsWorkingWhenOneOfTheClustersOwnTokensIsReplacedAndRevoked() {
        String first = vault.user("rotating");
        String second = vault.token("rotating");
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
            vault.grant("rotating", Operation.ALL, type, "*");
        }
        await().atMost(PATIENCE)
                .until(() -> vault.send(2, second, "GET", "/queues/vault", "").startsWith("200"));
        AtomicReference<String> current = new AtomicReference<>(first);
        try (GqClient client = vault.connect(new Credentials.Renewed(current::get, Duration.ofMillis(500)));
                ExpiryWorkload workload = new ExpiryWorkload(client, "rotating")) {
            produceFor(workload, Duration.ofSeconds(1));
            current.set(second);
            workload.produceUntil(() -> Stream.of(audit(1), audit(2))
                    .allMatch(log ->
                            log.lines().anyMatch(line -> line.contains(id(second)) && line.contains("\"grpc\""))));
            produceFor(workload, Duration.ofSeconds(2));
            vault.admin("DELETE", "/tokens/" + id(first), "");
            produceFor(workload, Duration.ofSeconds(2));

            workload.assertEachRecordOnce();
        }
    }

    private static void advance(Duration by) {
        ahead = ahead.plus(by);
        vault.advance(by);
    }

    private static String id(String token) {
        return token.split("_", 3)[1];
    }

    private static void produceFor(ExpiryWorkload workload, Duration time) {
        Instant end = Instant.now().plus(time);
        workload.produceUntil(() -> Instant.now().isAfter(end));
    }

    private static void produceForTokens(ExpiryWorkload workload, int tokens) {
        int goal = provider.issued() + tokens;
        workload.produceUntil(() -> provider.issued() >= goal);
    }

    private static Credentials grant(String client) {
        return Credentials.bearer(ClientCredentialsGrant.of(provider.tokenUrl(), client, TestProvider.SECRET));
    }

    private static String audit(int node) {
        try {
            return Files.readString(vault.broker(node).dataDir().resolve("audit.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Channel as(Channel channel, String token, String loginId) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        headers.put(Metadata.Key.of("gq-login-id", Metadata.ASCII_STRING_MARSHALLER), loginId);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static boolean hello(Channel channel) {
        return !BrokerGrpc.newBlockingStub(channel)
                .hello(HelloRequest.getDefaultInstance())
                .hasError();
    }

    /** Returns once the stream is open, and completes with the error that ends it. */
    private static CompletableFuture<ErrorCode> watch(Channel channel) {
        CompletableFuture<Void> open = new CompletableFuture<>();
        CompletableFuture<ErrorCode> ended = new CompletableFuture<>();
        BrokerGrpc.newStub(channel).watchLeaders(WatchLeadersRequest.getDefaultInstance(), new StreamObserver<>() {
            @Override
            public void onNext(LeaderNews news) {
                open.complete(null);
            }

            @Override
            public void onError(Throwable failure) {
                open.completeExceptionally(failure);
                ended.complete(ErrorMapping.toBrokerException(failure).code());
            }

            @Override
            public void onCompleted() {
                onError(new IllegalStateException("the stream ended without an error"));
            }
        });
        open.join();
        return ended;
    }
}
